package io.outboxcdc.it.security;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With a policy for writers only, every other role sees an empty outbox. No reader may take that for the truth. */
@Tag("full")
class RowSecurityIT extends OnSharedPipeline {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String NAMED = "row-level security";

    private static UUID delivered;

    @BeforeAll
    static void start() throws Exception {
        deployConnector();
        outbox.execute("""
                ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal;
                INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('not a topic', 'held', '{}');
                CREATE ROLE operator LOGIN REPLICATION PASSWORD 'operator' IN ROLE outbox_owner, pg_monitor;
                ALTER TABLE outbox ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE POLICY writers ON outbox FOR INSERT WITH CHECK (true)""");
        delivered = outbox.insert(OutboxRow.of("order"));
        topics.await("outbox.event.order", delivered, SOON);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "verify",
                "find ID",
                "replay --aggregate-type order --yes",
                "deadletters redrive --all --yes",
                "maintain"
            })
    void aCommandThatReadsTheOutboxFailsAndNamesRowSecurity(String line) throws Exception {
        assertRefused(line.replace("ID", delivered.toString()));
    }

    @Test
    void theDoctorReportsIt() throws Exception {
        Outboxctl doctor = run("doctor");

        doctor.awaitExit(SOON);

        assertThat(doctor.everything()).contains("TABLE_ROW_SECURITY", "outbox_owner", "outbox_monitor");
    }

    /** Nested, so that it runs last. */
    @Nested
    class WithoutTheSlot {

        @Test
        void recoveryDoesNotConcludeThatNothingIsMissing() throws Exception {
            pipeline.stack().connect().stop(OutboxPipeline.CONNECTOR);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .untilAsserted(() -> outbox.execute("SELECT pg_drop_replication_slot('outbox')"));
            outbox.insert(OutboxRow.of("order"));

            assertRefused("slot recover --yes");
        }
    }

    private static void assertRefused(String line) throws Exception {
        Outboxctl command = run(line);

        assertThat(command.awaitExit(SOON)).as(command.everything()).isNotZero();
        assertThat(command.everything()).contains(NAMED, "BYPASSRLS");
    }

    private static Outboxctl run(String line) throws IOException {
        LocalStack stack = pipeline.stack();
        return Outboxctl.startWith(
                TestStacks.environment(
                        stack, TestStacks.jdbcUrl(stack.postgres()) + "?user=operator&password=operator"),
                line.split(" "));
    }
}
