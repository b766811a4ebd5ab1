package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.sql.SQLException;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Measures the WAL of an event in an empty outbox and beside a week's rows, also in Debezium's table. PostgreSQL logs a whole
 * page at its first change after a checkpoint, so each measurement is one checkpoint interval: five minutes of the week's
 * 2,016.
 */
@Tag("benchmark")
class EventIdWalBenchmarkIT {

    private static final int EVENTS_PER_CHECKPOINT = 1000;
    private static final int ROWS_OF_A_WEEK = 2016 * EVENTS_PER_CHECKPOINT;
    private static final Map<String, String> SETTINGS =
            Map.of("wal_level", "logical", "autovacuum", "off", "max_wal_size", "10GB");

    @RegisterExtension
    final Databases databases = new Databases();

    @Test
    void aWeeksRowsHardlyAddToTheWalOfAnEvent() throws SQLException {
        TestDatabase database = databases.create(PostgresVersion.PG18, SETTINGS);
        database.apply();
        long empty = walPerEvent(database);
        long timeOrdered = walPerEventAfterAWeek(database);

        database.run("TRUNCATE outbox", "ALTER TABLE outbox ALTER id SET DEFAULT gen_random_uuid()");
        long random = walPerEventAfterAWeek(database);

        TestDatabase stock = databases.create(PostgresVersion.PG18, SETTINGS);
        stock.run(InsertCpuBenchmarkIT.DEBEZIUMS_TABLE);
        long debezium = walPerEventAfterAWeek(stock);

        System.out.printf(
                "WAL per event: %d bytes in an empty outbox. Beside %d rows: %d with the default ids, %d with random ones,"
                        + " %d in Debezium's table with random ones%n",
                empty, ROWS_OF_A_WEEK, timeOrdered, random, debezium);
        assertThat(timeOrdered).isLessThanOrEqualTo(empty * 12 / 10);
        assertThat(random).as("the table is large enough to show the cost").isGreaterThan(empty * 5);
    }

    private static long walPerEventAfterAWeek(TestDatabase database) throws SQLException {
        database.run("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)"
                + " SELECT 'order', n, 'OrderPlaced', '{}' FROM generate_series(1, " + ROWS_OF_A_WEEK + ") AS n");
        return walPerEvent(database);
    }

    /** Each event has a payload of about 300 bytes, and a transaction of its own. */
    private static long walPerEvent(TestDatabase database) throws SQLException {
        database.run("CHECKPOINT");
        String start = database.one("SELECT pg_current_wal_insert_lsn()");
        for (int event = 0; event < EVENTS_PER_CHECKPOINT; event++) {
            database.run("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('order', "
                    + event + ", 'OrderPlaced', jsonb_build_object('note', repeat('x', 288)))");
        }
        return Long.parseLong(database.one("SELECT pg_current_wal_insert_lsn() - '" + start + "'"))
                / EVENTS_PER_CHECKPOINT;
    }
}
