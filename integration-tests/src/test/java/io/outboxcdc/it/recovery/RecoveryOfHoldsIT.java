package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.RepairModel.Defect;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Recovery of an aggregate whose first event is delivered, whose second is a dead letter, and whose third is held. */
@Tag("full")
class RecoveryOfHoldsIT extends OperatedPipeline {
    @Test
    void aHoldThatOnlyTheOffsetRecordsAsCommittedKeepsItsOneLetter() throws Exception {
        try (RepairPipeline own = heldAndStopped("recent")) {
            // As a task leaves it that stops within a second of the hold.
            own.execute("UPDATE outbox_hold_reader SET committed_step = first_step");
            own.execute("SELECT pg_drop_replication_slot('recent')");

            assertThat(own.run("slot recover --wait=0s").expect(3).number("/replayed"))
                    .isZero();

            assertThat(release(own)).containsExactly("1", "2", "3");
            assertThat(topics.records("recent.dead-letter")).hasSize(1);
        }
    }

    @Test
    void anAdoptedOutboxIsHeldRecoveredAndRedrivenByOurOwnLogin() throws Exception {
        try (RepairPipeline own = held(
                "adopted",
                ApplicationTables.migration("outbox"),
                "CREATE ROLE adopted_app; ALTER TABLE outbox OWNER TO adopted_app")) {
            own.execute("CREATE ROLE adopted_recovery LOGIN REPLICATION PASSWORD 'secret' IN ROLE outbox_owner");
            String login = " --jdbc-url="
                    + new PostgresAddress(
                                    own.address.host(), own.address.port(), own.name, "adopted_recovery", "secret")
                            .jdbcUrl();
            assertThat(Sql.texts(own.database, "SELECT event_id FROM outbox_kept_copy"))
                    .hasSize(1);
            own.stop(own.shards.get(0));
            own.execute("SELECT pg_drop_replication_slot('adopted')");
            own.write(List.of(new Event(4, "b", 0, Defect.NONE), new Event(5, "b", 0, Defect.NONE)));

            CommandResult recovery = own.run("slot recover --wait=0s" + login).expect(3);
            own.run("deadletters redrive --all --set-null=headers" + login).expect(0);

            assertThat(recovery.at("/method")).isEqualTo("list");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(own.records())
                            .containsEntry("a", List.of("1", "2", "3"))
                            .containsEntry("b", List.of("4", "5")));
            assertThat(
                            Sql.texts(
                                    own.database,
                                    "SELECT relname::text FROM pg_class WHERE relowner = 'adopted_app'::regrole AND relkind = 'r'"))
                    .containsExactly("outbox");
        }
    }

    @Test
    void anEventThatKafkaLostStaysBeforeTheHeldOnes() throws Exception {
        try (RepairPipeline own = heldAndStopped("truncated")) {
            kafka().deleteRecordsBefore("truncated.event.order", 0, -1);
            own.execute(
                    "UPDATE outbox_slot SET owes_events = true, receipt = receipt || jsonb_build_object('loss', 'truncated')");

            own.run("slot recover --removed-records=replay").expect(3);

            assertThat(release(own)).containsExactly("1", "2", "3");
        }
    }

    /** A held event has no record either, so it would pass for an expired one. */
    @ParameterizedTest
    @CsvSource({"intact, 0, 1", "lost, 1, 0"})
    void theOffsetProvesDeliveryOnlyIfNoHoldWasLost(String name, int lostWrites, int passed) throws Exception {
        try (RepairPipeline own = held(name)) {
            ExpiredRecords.awaitPassed(pipeline.stack(), own.address, name, "true");
            ExpiredRecords.purge(pipeline.stack(), name + ".event.order");
            own.stop(own.shards.get(0));
            own.execute("DELETE FROM outbox_held WHERE reason IS NULL AND ? > 0", lostWrites);
            own.execute("UPDATE outbox_hold_reader SET version = version - ?", lostWrites);
            own.execute("SELECT pg_drop_replication_slot(?)", name);

            CommandResult recovery = own.run("slot recover --accept-loss --removed-records=skip --wait=0s");

            assertThat(recovery.number("/not_replayed/PASSED"))
                    .as(recovery::text)
                    .isEqualTo(passed);
            assertThat(recovery.number("/not_replayed/UNCERTAIN") > 0)
                    .as(recovery::text)
                    .isEqualTo(lostWrites > 0);
        }
    }

    private static RepairPipeline heldAndStopped(String name) throws Exception {
        RepairPipeline own = held(name);
        own.stop(own.shards.get(0));
        return own;
    }

    private static RepairPipeline held(String name, String... migrations) throws Exception {
        RepairPipeline own = new RepairPipeline(pipeline.stack(), name, Layout.SHIPPED, Map.of(), migrations);
        own.write(List.of(
                new Event(1, "a", 0, Defect.NONE),
                new Event(2, "a", 0, Defect.TOO_LARGE),
                new Event(3, "a", 0, Defect.NONE)));
        await().atMost(SOON)
                .until(() -> Sql.isTrue(
                        own.database,
                        "SELECT count(*) = 2 FROM outbox_held, outbox_hold_reader WHERE added_step <= committed_step"));
        return own;
    }

    private static List<String> release(RepairPipeline own) throws Exception {
        own.run("deadletters redrive --all --set-null=headers").expect(0);
        return await().atMost(SOON)
                .until(() -> own.records().getOrDefault("a", List.of()), events -> events.size() >= 3);
    }
}
