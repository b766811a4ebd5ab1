package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A task that cannot hold says what it needs, and holds once it has that. */
@Tag("full")
class HoldRemediesIT extends EachPostgresVersion {

    @Test
    void applyingTheNamedScript() throws Exception {
        SqlScripts scripts = SqlScripts.inFolder(TestDatabase.SCRIPTS);
        database.apply(scripts.only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "30_publication.sql"));
        try (SimulatedWorker worker = requiringHolds()) {
            assertThatThrownBy(worker::restart).hasMessageContainingAll("HOLD_TABLES_MISSING:", "55_holds.sql");

            database.apply(scripts.only("55_holds.sql"));

            assertHolds(worker);
        }
    }

    @ParameterizedTest
    @CsvSource({"heartbeat.interval.ms, 0, 1000", "errors.tolerance, all, none", "transaction.boundary, interval, poll"
    })
    void correctingTheNamedSetting(String setting, String wrong, String right) throws Exception {
        database.apply();
        try (SimulatedWorker worker = requiringHolds()) {
            worker.config.put(setting, wrong);
            assertThatThrownBy(worker::restart).hasMessageContainingAll("HOLD_UNSUPPORTED:", setting);

            worker.config.put(setting, right);

            assertHolds(worker);
        }
    }

    private SimulatedWorker requiringHolds() {
        SimulatedWorker worker = new SimulatedWorker(database, "outbox", true);
        worker.config.put("transforms.r.on.invalid.event", "hold");
        return worker;
    }

    private void assertHolds(SimulatedWorker worker) throws Exception {
        worker.wal.addAll(List.of(
                new Row("1", "order", "a", null), new Row("2", "order", "a", "{}"), new Row("3", "order", "b", "{}")));
        worker.restart();
        worker.deliver();
        worker.deliver();

        assertThat(worker.ids("outbox.event.order")).containsExactly("3");
        assertThat(database.query("SELECT event_id FROM outbox_waiting ORDER BY place"))
                .containsExactly("1", "2");
    }
}
