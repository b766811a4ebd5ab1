package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.RepairModel.Defect;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Combinations of repairs that need Kafka, each on a pipeline of its own. */
@Tag("full")
class CombinedRepairsIT extends OperatedPipeline {
    private static final Map<String, String> STOCK = ConnectorVariant.debeziumsClass(
            Map.of("status.update.interval.ms", "500", ConnectorVariant.ROUTER + "on.invalid.event", "dead-letter"));
    private static final String USE_ENUM =
            "CREATE TYPE gone AS ENUM ('{}'); ALTER TABLE outbox ALTER payload TYPE gone USING NULL;";
    private static final String WRITE_AND_DROP_ENUM = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'order', 'a', '{}');
            ALTER TABLE outbox ALTER payload TYPE jsonb USING payload::text::jsonb;
            DROP TYPE gone""";

    @ParameterizedTest
    @ValueSource(strings = {"command", "monitor"})
    void retentionFindsUnrecordedLettersInKafkaAndReleasesTheOtherLargeRows(String scheduler, @TempDir Path folder)
            throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), scheduler, Layout.SHIPPED, STOCK)) {
            Event letter = new Event(1, "a", 0, Defect.TOO_LARGE);
            own.execute("UPDATE outbox_upkeep SET large_row_bytes = 100");
            own.write(List.of(letter, new Event(2, "b", 0, Defect.NONE)));
            own.awaitConfirmed(own.shards.get(0));
            // As a failover or an earlier release leaves it.
            own.execute("DELETE FROM outbox_kept_row");

            try (SlotMonitor monitor = scheduler.equals("monitor") ? monitor(folder) : null) {
                awaitRows(own, monitor == null, List.of(letter.id.toString()));
                Map<String, String> raised = new HashMap<>(STOCK);
                raised.put(ConnectorVariant.ROUTER + "max.record.bytes", "100000");
                own.stop(own.shards.get(0));
                own.deploy(own.shards.get(0), raised);
                own.run("deadletters redrive --all --rebuild").expect(0);
                pipeline.stack().connect().resume(own.name);

                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(own.records()).containsEntry("a", List.of("1")));
                awaitRows(own, monitor == null, List.of());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"oversized", "unrecorded", "undecodable"})
    void retentionInSqlAloneKeepsTheOnlyCopyUnderDebeziumsClass(String kind) throws Exception {
        Map<String, String> settings = new HashMap<>(STOCK);
        settings.putAll(Map.of("converters", "dropped", "dropped.type", "io.outboxcdc.router.DroppedTypeConverter"));
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), kind, Layout.SHIPPED, settings)) {
            Event letter = new Event(1, "a", 0, Defect.TOO_LARGE);
            own.awaitConfirmed(own.shards.get(0));
            if (kind.equals("undecodable")) {
                own.execute("ALTER PUBLICATION undecodable SET TABLE outbox");
                // That change suspends all retention until a comparison with Kafka, for which this stands in.
                own.execute("UPDATE outbox_slot SET compared_xid = pg_current_xact_id()::text::bigint");
                own.execute(USE_ENUM + WRITE_AND_DROP_ENUM, letter.id);
            } else {
                own.write(List.of(letter));
            }
            own.write(List.of(new Event(2, "b", 0, Defect.NONE)));
            own.awaitConfirmed(own.shards.get(0));
            if (kind.equals("unrecorded")) {
                own.execute("DELETE FROM outbox_kept_row");
            }

            await().atMost(SOON).until(() -> {
                own.execute("CALL outbox_maintain()");
                return own.rowIds().size() < 2;
            });

            assertThat(own.rowIds()).containsExactly(letter.id.toString());
            await().atMost(SOON).untilAsserted(() -> assertThat(own.records()).containsEntry("b", List.of("2")));
        }
    }

    @Test
    void anUndecodableLetterThatLostItsRecordSurvivesRetentionAndIsRedriven() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "altered", Layout.SHIPPED, Map.of())) {
            UUID letter = UUID.randomUUID();
            own.awaitConfirmed(own.shards.get(0));
            own.execute("ALTER PUBLICATION altered SET TABLE outbox;" + USE_ENUM);
            own.execute("CALL outbox_maintain()");
            own.execute(WRITE_AND_DROP_ENUM, letter);
            own.write(List.of(new Event(2, "b", 0, Defect.NONE)));
            own.awaitConfirmed(own.shards.get(0));
            own.execute("DELETE FROM outbox_kept_row");

            for (int run = 0; run < 3; run++) {
                own.awaitConfirmed(own.shards.get(0));
                own.execute("CALL outbox_maintain()");
            }
            assertThat(own.rowIds()).contains(letter.toString());

            awaitRows(own, true, List.of(letter.toString()));
            own.run("deadletters redrive --all").expect(0);
            await().atMost(SOON).untilAsserted(() -> assertThat(own.records()).containsEntry("a", List.of("{}")));
        }
    }

    @Test
    void aReplayThatWasLostWithItsSlotIsRecoveredAndPlansNameTheirSideEffects() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "lost", Layout.SHIPPED, Map.of())) {
            kafka().configure("lost.event.order", "cleanup.policy", "compact");
            own.execute("CREATE PUBLICATION unrelated");
            own.execute("SELECT pg_create_logical_replication_slot(unnest('{audit, unrelated}'::name[]), 'pgoutput')");
            own.write(List.of(new Event(1, "a", 0, Defect.NONE), new Event(2, "a", 0, Defect.NONE)));
            own.awaitConfirmed(own.shards.get(0));
            own.stop(own.shards.get(0));

            CommandResult replay = own.run("replay --aggregate-id=a --name=r").expect(0);
            own.execute("SELECT pg_drop_replication_slot('lost')");
            CommandResult recovery = own.run("slot recover").expect(0);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(own.records()).containsEntry("a", List.of("1", "2", "1r", "2r")));
            assertThat(replay.number("/pending")).isEqualTo(2);
            assertThat(replay.json().path("compacted_topics")).hasToString("[\"lost.event.order\"]");
            assertThat(recovery.json().path("other_slots"))
                    .as("a list reaches no other slot")
                    .hasToString("[]");

            own.stop(own.shards.get(0));
            own.write(List.of(new Event(3, "b", 0, Defect.NONE)));
            own.execute("SELECT pg_replication_slot_advance('lost', pg_current_wal_lsn())");
            CommandResult reinsertion = own.run("slot recover").expect(0);

            assertThat(reinsertion.json().path("other_slots")).hasToString("[\"audit\"]");
        }
    }

    private static void awaitRows(RepairPipeline own, boolean maintain, List<String> ids) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            if (maintain) {
                own.run("maintain").expect(0);
            }
            assertThat(own.rowIds()).isEqualTo(ids);
        });
    }

    private static SlotMonitor monitor(Path folder) throws Exception {
        PostgresAddress admin = pipeline.stack().postgres();
        return WatchedPipeline.monitor(Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "http.port=0",
                        "state.file=" + folder.resolve("state"),
                        "databases=shop",
                        "database.shop.jdbc.url=jdbc:postgresql://" + admin.host() + ":" + admin.port() + "/monitor",
                        "database.shop.user=" + admin.user(),
                        "database.shop.password=" + admin.password(),
                        "database.shop.upkeep.user=" + admin.user(),
                        "database.shop.upkeep.password=" + admin.password(),
                        "database.shop.upkeep.interval=1s",
                        "database.shop.slots=monitor",
                        "database.shop.slot.monitor.connector=main/monitor",
                        "connect.clusters=main",
                        "connect.main.url=" + pipeline.stack().connectUrl(),
                        "connect.main.kafka.bootstrap.servers="
                                + pipeline.stack().bootstrapServers())));
    }
}
