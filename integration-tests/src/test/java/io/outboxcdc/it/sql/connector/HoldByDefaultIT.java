package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Without {@code on.invalid.event}, no event overtakes an invalid one: the task holds its aggregate, or else fails. */
class HoldByDefaultIT extends EachPostgresVersion {

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";
    private static final String OPTION = "transforms.r.on.invalid.event";
    private static final Row FIRST = new Row("1", "order", "a", "{}");
    private static final List<Row> INVALID_AND_LATER = List.of(
            new Row("2", "order", "a", null), new Row("3", "order", "a", "{}"), new Row("other", "order", "b", "{}"));

    @BeforeEach
    void install() throws SQLException {
        database.apply();
    }

    @Test
    void aPipelineThatSentDeadLettersStartsToHoldAtItsOffset() throws Exception {
        try (SimulatedWorker worker = worker()) {
            worker.config.put(OPTION, "dead-letter");
            deliver(worker, List.of(FIRST));

            worker.config.remove(OPTION);
            deliver(worker, INVALID_AND_LATER);

            assertThat(worker.ids(ORDERS)).containsExactly("1", "other");
            worker.wal.add(new Row("2", "order", "a", "{}"));
            await().pollInSameThread().untilAsserted(() -> {
                worker.deliver();
                assertThat(worker.ids(ORDERS)).containsExactly("1", "other", "2", "3");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP TABLE outbox_held CASCADE",
                "REVOKE INSERT ON outbox_held FROM outbox_cdc",
                "ALTER TABLE outbox_held ENABLE ROW LEVEL SECURITY"
            })
    void withoutUsableTablesValidEventsFlowAndAnInvalidOneFailsTheTask(String change) throws Exception {
        database.run(change);
        try (SimulatedWorker worker = worker()) {
            deliver(worker, List.of(FIRST));

            assertThatThrownBy(() -> deliver(worker, INVALID_AND_LATER))
                    .hasMessageStartingWith("EVENT_INVALID:")
                    .hasMessageContainingAll("outboxctl holds install", "dead-letter");
            assertThat(worker.kafka).hasSize(1);

            worker.config.put(OPTION, "dead-letter");
            deliver(worker, List.of());
            assertThat(worker.ids(ORDERS)).containsExactly("1", "3", "other");
            assertThat(worker.ids(LETTERS)).containsExactly("2");
        }
    }

    @ParameterizedTest
    @CsvSource({"heartbeat.interval.ms, 0, 1000", "errors.tolerance, all, none"})
    void aSettingThatPreventsHoldingIsNamedAtTheInvalidEvent(String setting, String wrong, String right)
            throws Exception {
        try (SimulatedWorker worker = worker()) {
            worker.config.put(setting, wrong);
            deliver(worker, List.of(FIRST));

            assertThatThrownBy(() -> deliver(worker, INVALID_AND_LATER))
                    .hasMessageContainingAll("EVENT_INVALID:", setting, "dead-letter");

            worker.config.put(setting, right);
            deliver(worker, List.of());
            assertThat(worker.ids(ORDERS)).containsExactly("1", "other");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "REVOKE ALL ON outbox_held FROM outbox_cdc, HOLD_TABLES_MISSING",
        "REVOKE INSERT ON outbox_hold_reader FROM outbox_cdc, HOLD_TABLES_UNUSABLE",
        "ALTER TABLE outbox_held ENABLE ROW LEVEL SECURITY, HOLD_TABLES_UNUSABLE"
    })
    void aTaskThatLosesAccessToItsHeldEventsDoesNotOvertakeThem(String change, String code) throws Exception {
        try (SimulatedWorker worker = worker()) {
            deliver(worker, INVALID_AND_LATER);

            database.run(change);

            assertThatThrownBy(worker::restart).hasMessageStartingWith(code + ":");
        }
    }

    @Test
    void anEventIsNotHeldWithoutAWholeCopy() throws Exception {
        try (SimulatedWorker worker = worker()) {
            deliver(worker, INVALID_AND_LATER);
            worker.payloadTypeDropped = true;
            Row withoutItsRow = new Row(UUID.randomUUID().toString(), "order", "a", null);

            assertThatThrownBy(() -> deliver(worker, List.of(withoutItsRow)))
                    .hasMessageStartingWith("DEAD_LETTER_INCOMPLETE:");
        }
    }

    @Test
    void aStartWithNothingToUndoDoesNotWaitForASynchronousStandby() throws Exception {
        try (SimulatedWorker worker = worker()) {
            requireStandby("absent");
            try {
                deliver(worker, List.of(FIRST));
            } finally {
                requireStandby("");
            }

            assertThat(worker.ids(ORDERS)).containsExactly("1");
            assertThat(database.query("SELECT slot_name FROM outbox_hold_reader"))
                    .containsExactly("outbox");
        }
    }

    private void requireStandby(String name) throws SQLException {
        database.run("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'", "SELECT pg_reload_conf()");
        await().until(() -> database.one("SHOW synchronous_standby_names").equals(name));
    }

    private SimulatedWorker worker() {
        return new SimulatedWorker(database, "outbox", true);
    }

    private static void deliver(SimulatedWorker worker, List<Row> rows) throws InterruptedException {
        worker.wal.addAll(rows);
        worker.restart();
        worker.deliver();
        worker.deliver();
    }
}
