package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

/** A streamed row that predates a configured column stops nothing, but an option that no row will ever fit fails the task. */
class OlderRowsIT extends EachPostgresVersion {
    private static final String PLACEMENT = "transforms.r.table.fields.additional.placement";

    private SimulatedWorker worker;
    private String old;

    @BeforeEach
    void addColumn() throws SQLException {
        database.apply();
        old = SimulatedWorker.storedId(database);
        database.run("ALTER TABLE outbox ADD tenant text", "ALTER PUBLICATION outbox SET TABLE outbox");
        worker = new SimulatedWorker(database, "outbox", true);
        worker.transactionId = transactionOf(old);
        worker.config.put(PLACEMENT, "tenant:header");
        worker.wal.add(new Row(old, "order", "a", "{}"));
    }

    @AfterEach
    void stop() {
        worker.close();
    }

    @Test
    void onlyRowsFromBeforeTheCheckArePublishedWithoutTheColumn() throws Exception {
        deliver();
        worker.firstLsn = Long.MAX_VALUE / 2;
        worker.wal.add(new Row("new", "order", "a", "{}"));

        assertThatThrownBy(worker::deliver).hasMessageContaining("no column tenant");
        assertThat(worker.ids("outbox.event.order")).containsExactly(old);
    }

    @ParameterizedTest
    @CsvSource({
        "transforms.r.table.field.event.key, SELECT 1",
        "transforms.r.table.field.event.headers, ALTER TABLE outbox RENAME payload TO body"
    })
    void aColumnThatIsEssentialOrMayHaveBeenRenamedMakesADeadLetter(String option, String change) throws Exception {
        database.run(change);
        worker.config.put(option, "tenant");

        deliver();

        assertThat(worker.kafka)
                .extracting(letter -> SimulatedWorker.header(letter, "outbox.error.reason"))
                .containsExactly("COLUMN_UNDECODABLE");
        assertThat(database.query("SELECT event_id FROM outbox_kept_row")).containsExactly(old);
    }

    /** Unless a setting rules it out, Debezium may have omitted the column because its type was dropped. */
    @ParameterizedTest
    @CsvSource({"include.unknown.datatypes, true", "converters, dropped"})
    void aDeletedRowThatLacksAnEssentialColumnPassesOnlyIfNoValueCanBeHidden(String option, String value)
            throws Exception {
        database.run("DELETE FROM outbox");
        worker.config.put("transforms.r.table.field.event.key", "tenant");
        worker.config.put("dropped.type", "io.outboxcdc.router.DroppedTypeConverter");
        assertThatThrownBy(this::deliver).hasMessageStartingWith("DEAD_LETTER_INCOMPLETE:");

        worker.config.put(option, value);
        deliver();

        assertThat(worker.ids("outbox.dead-letter")).containsExactly(old);
    }

    @ParameterizedTest
    @CsvSource({PLACEMENT + ", tenants:header", "column.exclude.list, public.outbox.tenant"})
    void aMisspelledOrExcludedColumnFailsTheTask(String option, String value) {
        worker.config.put(option, value);

        assertThatThrownBy(this::deliver).hasMessageContaining("no column tenant");
    }

    @Test
    void anUnpublishedColumnFailsTheTask() throws Exception {
        assumeThat(database.one("SHOW server_version_num")).doesNotStartWith("14");
        database.run("ALTER PUBLICATION outbox SET TABLE outbox (id, aggregate_type, aggregate_id, payload)");

        assertThatThrownBy(this::deliver).hasMessageContaining("no column tenant");
    }

    @Test
    void aRowWhoseColumnThePublicationOmittedForAWhileIsADeadLetter() throws Exception {
        String id = SimulatedWorker.storedId(database);
        worker.wal.set(0, new Row(id, "order", "a", "{}"));
        worker.transactionId = transactionOf(id);

        deliver();

        assertThat(worker.kafka)
                .extracting(letter -> SimulatedWorker.header(letter, "outbox.error.reason"))
                .containsExactly("COLUMN_UNDECODABLE");
        assertThat(database.query("SELECT event_id FROM outbox_kept_row")).containsExactly(id);
    }

    private long transactionOf(String id) throws SQLException {
        return Long.parseLong(database.one("SELECT xmin FROM outbox WHERE id = '" + id + "'"));
    }

    private void deliver() throws InterruptedException {
        worker.restart();
        worker.deliver();
    }
}
