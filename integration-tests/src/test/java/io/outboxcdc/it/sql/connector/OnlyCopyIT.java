package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The dead letter of an oversized event is sent only if PostgreSQL finds its row, and records it as kept. */
class OnlyCopyIT extends EachPostgresVersion {

    private static final String EVENTS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";
    private static final String KEPT = "SELECT event_id FROM outbox_kept_row";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REVOKE EXECUTE ON FUNCTION outbox_keep_only_copy FROM outbox_cdc",
                "DROP FUNCTION outbox_keep_only_copy",
                "DROP TABLE outbox_kept_row CASCADE"
            })
    void aRowThatCannotBeRecordedFailsTheTaskUntilTheSchemaIsApplied(String fault) throws Exception {
        database.apply();
        String id = SimulatedWorker.storedId(database);
        database.run(fault);
        try (SimulatedWorker worker = oversized(id)) {
            assertFails(worker);

            database.apply();
            worker.restart();
            worker.deliver();

            assertKept(worker, id);
        }
    }

    @Test
    void aDeletedRowIsNeitherKeptNorHeldAndArrivesOnceTheLimitIsRaised() throws Exception {
        database.apply();
        String id = UUID.randomUUID().toString();
        try (SimulatedWorker worker = oversized(id)) {
            worker.wal.add(new Row("next", "order", "a", "{}"));
            assertFails(worker);
            assertThat(database.query(KEPT + " UNION ALL SELECT event_id FROM outbox_held"))
                    .isEmpty();

            worker.config.put("transforms.r.max.record.bytes", "2000000");
            worker.restart();
            worker.deliver();

            assertThat(worker.ids(EVENTS)).containsExactly(id, "other", "next");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "no uuid"})
    void anIdThatNoRowCanHaveFailsTheTask(String id) throws Exception {
        database.apply();
        try (SimulatedWorker worker = oversized(id)) {
            assertFails(worker);
        }
    }

    @Test
    void aRowOfADetachedPartitionIsKept() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        String id = database.one(Upkeep.insertFrom(30) + " RETURNING id");
        upkeep.call();
        assertThat(upkeep.isAttached(partition)).isFalse();

        try (SimulatedWorker worker = oversized(id)) {
            worker.deliver();

            assertKept(worker, id);
        }
    }

    /** The open transaction stands for a commit that the slot has streamed, and that waits for a synchronous standby. */
    @Test
    void theTaskWaitsForARowThatIsNotVisibleYet() throws Exception {
        database.apply();
        try (Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            ResultSet row = statement.executeQuery(Events.INSERT + " RETURNING id, xmin::text::bigint");
            assertThat(row.next()).isTrue();
            String id = row.getString(1);
            try (SimulatedWorker worker = oversized(id)) {
                worker.transactionId = row.getLong(2);
                FutureTask<Boolean> delivery = new FutureTask<>(() -> {
                    worker.deliver();
                    return true;
                });
                new Thread(delivery).start();
                await().during(Duration.ofSeconds(2)).until(() -> !delivery.isDone());

                writer.commit();

                assertThat(delivery.get()).isTrue();
                assertKept(worker, id);
            }
        }
    }

    private SimulatedWorker oversized(String id) {
        SimulatedWorker worker = new SimulatedWorker(database, "outbox", true);
        worker.wal.addAll(
                List.of(new Row(id, "order", "a", "x".repeat(1_500_000)), new Row("other", "order", "b", "{}")));
        worker.restart();
        return worker;
    }

    private static void assertFails(SimulatedWorker worker) {
        assertThatThrownBy(worker::deliver).hasMessageStartingWith("DEAD_LETTER_INCOMPLETE:");
        assertThat(worker.kafka).isEmpty();
    }

    private void assertKept(SimulatedWorker worker, String id) throws SQLException {
        assertThat(database.query(KEPT)).containsExactly(id);
        assertThat(worker.ids(LETTERS)).containsExactly(id);
        assertThat(worker.ids(EVENTS)).containsExactly("other");
    }
}
