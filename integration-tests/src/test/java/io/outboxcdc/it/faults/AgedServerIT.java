package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.BackgroundAudit;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs delivery, a recovery, the audit and retention across a transaction id wraparound, with OIDs above 2^31. */
@Tag("full")
class AgedServerIT {

    private static final String NAME = "outbox";
    private static final String TOPIC = "outbox.event.order";

    private final List<UUID> written = new ArrayList<>();

    @Test
    void aWraparoundDuringAnOutageLosesAndReordersNothing(@TempDir Path folder) throws Exception {
        try (TestServer server = AgedServer.start(folder.resolve("data"));
                OutboxPipeline pipeline = OutboxPipeline.start(
                        TestHome.options().withGivenPostgres(server.address()),
                        new GivenDatabaseConsent(true, false),
                        StartupProgress.SILENT);
                Topics topics = new Topics(pipeline.stack());
                BackgroundAudit audit = new BackgroundAudit(pipeline.stack(), server.address())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(server.address());
            assertThat(outbox.number("SELECT 'outbox'::regclass::oid")).isGreaterThan(Integer.MAX_VALUE);
            outbox.execute("""
                    INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)
                    VALUES (gen_random_uuid(), 'expired', '1', '{}', now() - interval '30 days')""");
            topics.await(TOPIC, write(outbox), SOON);
            audit.assertNoAlarm();

            stack.connect().stop(NAME);
            await().atMost(SOON).until(() -> !outbox.slotIsRead(NAME));
            outbox.execute("SELECT pg_drop_replication_slot('outbox')");
            write(outbox);
            assertThat(outbox.number("SELECT pg_current_xact_id()")).isLessThan(AgedServer.WRAPAROUND);
            AgedServer.wrapAround(server);
            write(outbox);
            run(stack, "slot", "recover", "--yes");

            topics.await(TOPIC, write(outbox), SOON);
            assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
            audit.assertNoAlarm();
            await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
                run(stack, "maintain");
                assertThat(outbox.number("SELECT count(*) FROM outbox"))
                        .as("rows after the expired one is deleted")
                        .isEqualTo(written.size());
            });
        }
    }

    /** Writes ten transactions to one aggregate, and returns the last event. */
    private UUID write(OutboxTable outbox) throws SQLException {
        for (int count = 0; count < 10; count++) {
            written.add(outbox.insert(OutboxRow.of("order").key("1")));
        }
        return written.get(written.size() - 1);
    }

    private static void run(LocalStack stack, String... arguments) throws Exception {
        Outboxctl.startWith(TestStacks.environment(stack), arguments).expect(0, SOON);
    }
}
