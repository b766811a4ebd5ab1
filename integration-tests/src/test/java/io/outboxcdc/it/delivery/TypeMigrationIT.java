package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.RepairModel.Defect;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.RepairPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Delivery continues if a migration drops a column's type while Debezium's query of the columns waits for the migration's lock. */
@Tag("full")
class TypeMigrationIT extends OnSharedPipeline {
    private static final String WRITE_SECOND =
            "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (gen_random_uuid(), 'order', 'a', '2')";

    @Test
    void whileTheTaskStreams() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "streaming", Layout.SHIPPED, Map.of());
                Connection migration = own.address.connect()) {
            deliverFirstAndAddEnum(own);
            // Queued behind the writer, the migration has its lock before the task sees the event.
            own.database.setAutoCommit(false);
            own.execute(WRITE_SECOND);
            FutureTask<Boolean> locked = new FutureTask<>(() -> beginMigration(migration));
            new Thread(locked, "migration").start();
            awaitBlocked("ALTER TABLE");
            own.database.setAutoCommit(true);
            locked.get();

            commitAndAssertDelivery(own, migration);
        }
    }

    @Test
    void whileTheTaskStarts() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "starting", Layout.SHIPPED, Map.of());
                Connection migration = own.address.connect()) {
            deliverFirstAndAddEnum(own);
            own.stop(own.shards.get(0));
            own.execute(WRITE_SECOND);
            beginMigration(migration);
            connect().resume(own.name);

            commitAndAssertDelivery(own, migration);
        }
    }

    private static void deliverFirstAndAddEnum(RepairPipeline own) throws SQLException {
        own.write(List.of(new Event(1, "a", 0, Defect.NONE)));
        own.awaitConfirmed(own.shards.get(0));
        own.execute("CREATE TYPE priority AS ENUM ('low'); ALTER TABLE outbox ADD priority priority");
    }

    private static boolean beginMigration(Connection migration) throws SQLException {
        migration.setAutoCommit(false);
        try (Statement statement = migration.createStatement()) {
            return statement.execute("ALTER TABLE outbox DROP priority; DROP TYPE priority");
        }
    }

    private static void commitAndAssertDelivery(RepairPipeline own, Connection migration) throws SQLException {
        awaitBlocked("pg_get_expr");
        migration.commit();
        own.write(List.of(new Event(3, "a", 0, Defect.NONE)));

        await().atMost(SOON).untilAsserted(() -> {
            own.assertNoTaskFailed();
            assertThat(own.records()).isEqualTo(Map.of("a", List.of("1", "2", "3")));
        });
    }

    private static void awaitBlocked(String statement) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(outbox.text(
                                "SELECT concat(array_agg(query)) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"))
                        .contains(statement));
    }
}
