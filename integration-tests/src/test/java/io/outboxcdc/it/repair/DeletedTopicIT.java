package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.RepairPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A topic is deleted before any audit has run, so its expired rows are the last copy of their events. */
@Tag("full")
class DeletedTopicIT extends OnSharedPipeline {

    private static final String INSERT = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload)
            SELECT 'order', 'k' || n, '{}' FROM generate_series(1, 100) AS n RETURNING id""";

    @Test
    void maintainKeepsTheRowsUntilTheyAreReplayed() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "command", Layout.SHIPPED, Map.of())) {
            List<String> ids = deliverAndDeleteTheTopic(own);

            for (int run = 0; run < 3; run++) {
                Outboxctl.run(Map.of("JDBC_URL", own.address.jdbcUrl()), "maintain")
                        .expect(0);
                own.execute("CALL outbox_maintain()");
                own.awaitConfirmed(own.shards.get(0));
            }
            for (int run = 0; run < 3; run++) {
                own.run("maintain").expect(0);
                own.awaitConfirmed(own.shards.get(0));
            }

            assertThat(own.rowIds()).hasSameElementsAs(ids);
            assertThat(own.run("doctor").output()).contains("EVENTS_MISSING", "outboxctl slot recover");
            recover(own, ids);
            eventually(() -> {
                own.run("maintain").expect(0);
                assertThat(own.rowIds()).isEmpty();
            });
        }
    }

    @Test
    void theMonitorReportsTheLossAndKeepsTheRowsUntilTheyAreReplayed(@TempDir Path folder) throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "monitor", Layout.SHIPPED, Map.of())) {
            List<String> ids = deliverAndDeleteTheTopic(own);
            // Earlier maintenance has noted that the slot confirmed these rows, so the next run could delete them.
            own.execute("UPDATE outbox_retention_mark SET confirmed_before = pg_current_xact_id()::text::bigint");

            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(
                    folder,
                    TestStacks.environment(pipeline.stack(), own.address.jdbcUrl()),
                    "database.main.audit.interval=300ms",
                    "database.main.upkeep.user=" + own.address.user(),
                    "database.main.upkeep.password=" + own.address.password(),
                    "database.main.upkeep.interval=300ms")) {
                eventually(() -> assertThat(
                                own.rowIds().isEmpty() || monitor.alerts().contains("OutboxEventsMissing"))
                        .isTrue());

                assertThat(own.rowIds()).hasSameElementsAs(ids);
                recover(own, ids);
                eventually(() -> assertThat(own.rowIds()).isEmpty());
            }
        }
    }

    private static List<String> deliverAndDeleteTheTopic(RepairPipeline own) throws Exception {
        own.execute("UPDATE outbox_upkeep SET require_audit = DEFAULT");
        List<String> ids = Sql.texts(own.database, INSERT);
        own.awaitConfirmed(own.shards.get(0));
        try (Admin admin = kafka().admin()) {
            admin.deleteTopics(List.of(topic(own))).all().get();
            await().atMost(SOON).until(() -> !admin.listTopics().names().get().contains(topic(own)));
        }
        return ids;
    }

    private static void recover(RepairPipeline own, List<String> ids) {
        own.run("slot recover").expect(0);
        try (Topics replayed = new Topics(pipeline.stack().bootstrapServers())) {
            eventually(() -> assertThat(replayed.idsOf(topic(own)))
                    .map(UUID::toString)
                    .containsExactlyInAnyOrderElementsOf(ids));
        }
    }

    private static String topic(RepairPipeline own) {
        return own.name + ".event.order";
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(300)).untilAsserted(assertion);
    }
}
