package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A bad event stops only its own aggregate, and many of them share one commit. */
class HoldScopeIT extends EachPostgresVersion {

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    private SimulatedWorker worker;

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        worker = new SimulatedWorker(database, "outbox", true);
    }

    @AfterEach
    void stop() {
        worker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "order.line, , , TOPIC_COLLIDES",
        "invoice, route.topic.max.count, 2, TOO_MANY_TOPICS",
        "invoice, route.topic.allow.list, 'order,order_line', TYPE_NOT_ALLOWED",
        "not a topic, , , TOPIC_ILLEGAL"
    })
    void aRefusedTypeHoldsOnlyItself(String type, String option, String value, String reason) throws Exception {
        if (option != null) {
            worker.config.put("transforms.r." + option, value);
        }
        worker.restart();

        deliver(new Row("0", "order_line", "a", "{}"), order("1"), new Row("2", type, "a", "{}"), order("3"));
        deliver(new Row("4", type, "a", "{}"), order("5"));

        assertThat(worker.ids(ORDERS)).containsExactly("1", "3", "5");
        assertThat(worker.ids(LETTERS)).containsExactly("2");
        assertThat(held()).containsExactly(type + " " + reason + " [4]");
    }

    @Test
    void twoTypesWithOneIdAreTwoHeldAggregates() throws Exception {
        worker.restart();

        deliver(new Row("1", "order", "a", null), new Row("2", "cart", "a", null), order("3"));

        assertThat(held()).containsExactlyInAnyOrder("order PAYLOAD_MISSING [3]", "cart PAYLOAD_MISSING []");
    }

    @Test
    void anEventWithoutATypeHoldsItsIdInAllTypes() throws Exception {
        worker.restart();

        deliver(new Row("1", " ", "a", "{}"), order("2"));
        assertThat(worker.ids(ORDERS)).isEmpty();
        assertThat(held()).containsExactly("order TYPE_MISSING [2]");

        deliver(order("1"));
        assertThat(worker.ids(ORDERS)).containsExactly("1", "2");
    }

    @Test
    void aRefusedTypeThatAnEarlierReleaseHeldInAllTypesStaysHeldUntilItsRedrive() throws Exception {
        worker.restart();
        deliver(new Row("1", "not a topic", "a", "{}"));
        database.run("UPDATE outbox_held SET aggregate_type = ''");
        worker.restart();

        deliver(order("2"));
        assertThat(worker.ids(ORDERS)).isEmpty();

        deliver(order("1"));
        assertThat(worker.ids(ORDERS)).containsExactly("1", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hold", "dead-letter"})
    void theHoldsAndKeptRowsOfABatchTakeOneCommit(String mode) throws Exception {
        worker.config.put("transforms.r.on.invalid.event", mode);
        worker.config.put("transforms.r.max.record.bytes", "2000");
        for (int i = 0; i < 100; i++) {
            worker.wal.add(new Row("null" + i, "order", "n" + i, null));
            worker.wal.add(new Row(SimulatedWorker.storedId(database), "order", "x" + i, "x".repeat(3_000)));
            worker.wal.add(new Row("follower" + i, "order", "x" + i, "{}"));
        }
        worker.wal.add(order("healthy"));
        worker.restart();
        worker.poll(0, Integer.MAX_VALUE);
        long before = nextTransaction();

        worker.deliver();

        // A savepoint has an id too, and so has the measurement.
        assertThat(nextTransaction() - before).isLessThan(10);
        assertThat(worker.ids(LETTERS)).hasSize(200);
        assertThat(worker.ids(ORDERS)).hasSize(mode.equals("hold") ? 1 : 101).endsWith("healthy");
        assertThat(database.one("SELECT count(*) FROM outbox_kept_row")).isEqualTo("200");
        assertThat(database.one("SELECT count(*) FROM outbox_kept_copy")).isEqualTo("100");
    }

    private long nextTransaction() throws SQLException {
        return Long.parseLong(database.one("SELECT txid_current()"));
    }

    private static Row order(String id) {
        return new Row(id, "order", "a", "{}");
    }

    /** Polls often enough to release what passes through the held events. */
    private void deliver(Row... rows) throws InterruptedException {
        worker.wal.addAll(List.of(rows));
        for (int poll = 0; poll < 8; poll++) {
            worker.deliver();
        }
    }

    /** As {@code holds list} reads them. */
    private List<String> held() throws SQLException {
        try (Connection connection = database.connect()) {
            HoldTables tables = new HoldTables(List.of(Home.own(TableName.OUTBOX)));
            return tables.list(connection, List.of("outbox"), Optional.empty(), 10, 10, 0).stream()
                    .map(held -> held.type() + " " + held.reason() + " " + held.events())
                    .toList();
        }
    }
}
