package io.outboxcdc.it.sql.retention;

import io.outboxcdc.client.upkeep.UpkeepStep.Kind;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.outboxcdc.it.sql.fixture.Upkeep.objects;
import static org.assertj.core.api.Assertions.assertThat;

/** Partitions cover all times without a gap, in which no event could be written. */
@Tag("full")
class PartitionRangesIT extends EachPostgresVersion {

    @Test
    void switchingBetweenDailyAndHourlyPartitionsLeavesNoGap() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "hour");
        for (String change : List.of(
                "partition_by = 'day', make_ahead = '9 days'",
                "partition_by = 'hour', make_ahead = '11 days'",
                "partition_by = 'day', make_ahead = '13 days'")) {
            database.run("UPDATE outbox_upkeep SET " + change);
            assertThat(objects(upkeep.round(), Kind.MADE)).as(change).isNotEmpty();
        }

        assertThat(
                        database.query(
                                "SELECT t FROM generate_series(now(), now() + interval '13 days', interval '1 hour') AS t"
                                        + " WHERE NOT EXISTS (SELECT FROM outbox_partition WHERE t >= range_from AND t < range_to)"))
                .isEmpty();
    }

    @Test
    void aRecreatedOutboxUsesTheNewlyRequestedPartitioning() throws Exception {
        Upkeep.of(database, "none");
        for (String partitionBy : List.of("day", "hour", "none", "hour", "day")) {
            database.run("DROP TABLE outbox CASCADE");

            Upkeep.of(database, partitionBy);

            assertThat(database.one("SELECT coalesce(partition_by, 'none') FROM outbox_upkeep"))
                    .isEqualTo(partitionBy);
            database.run("INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)"
                    + " VALUES (gen_random_uuid(), 'order', '42', 'OrderPlaced', '{}')");
        }
    }

    @Test
    void aPartitionHasItsRangeWhateverTheServerMakesOfTimes() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        // CST is a time in America for PostgreSQL, and in China for its people.
        database.run("""
                DO $$
                BEGIN
                    UPDATE outbox_upkeep SET make_ahead = '9 days';
                    SET LOCAL datestyle = 'SQL, DMY';
                    SET LOCAL timezone = 'Asia/Shanghai';
                    PERFORM outbox_make_partitions();
                    SET LOCAL datestyle = 'ISO';
                END
                $$""");

        assertThat(upkeep.round()).isEmpty();
        assertThat(database.query("SELECT partition_name FROM outbox_partition"
                        + " JOIN pg_class c ON relname = partition_name WHERE pg_get_expr(relpartbound, c.oid)"
                        + " <> format('FOR VALUES FROM (%L) TO (%L)', range_from, range_to)"))
                .isEmpty();
    }

    /** Upkeep would stop at it each time, and from that day on nobody could write. */
    @Test
    void aTableThatHasThePartitionsNameIsLeftAloneAndThePartitionIsCreated() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String name = database.query(
                        "SELECT 'outbox_' || to_char(now() AT TIME ZONE 'UTC' + interval '9 days', 'YYYYMMDD')")
                .get(0);
        database.run("CREATE TABLE " + name + " (mine int)");
        database.run("UPDATE outbox_upkeep SET make_ahead = '11 days'");

        assertThat(objects(upkeep.round(), Kind.MADE)).contains(name + "_part1").doesNotContain(name);
        assertThat(upkeep.round()).isEmpty();
        assertThat(database.query("SELECT count(mine) FROM " + name)).containsExactly("0");
    }

    /** While a server's clock is ahead, partitions are due that are still to be written into. */
    @Test
    void aPartitionOfTodayThatWasSealedOrDroppedIsRecreated() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        List<String> names = database.query(
                "SELECT partition_name FROM outbox_partition WHERE range_to > now() ORDER BY range_from LIMIT 2");
        String today = names.get(0);
        String tomorrow = names.get(1);
        database.run(
                "ALTER TABLE outbox DETACH PARTITION " + today,
                "UPDATE outbox_partition SET sealed_at = now(), sealed_lsn = pg_current_wal_insert_lsn()"
                        + " WHERE partition_name = '" + today + "'",
                "DROP TABLE " + tomorrow);

        assertThat(objects(upkeep.round(), Kind.MADE)).containsExactly(today + "_part1", tomorrow + "_part1");

        database.run(Events.INSERT);
        assertThat(upkeep.round()).noneMatch(step -> step.kind() == Kind.MADE);
        assertThat(upkeep.exists(today)).isTrue();
    }
}
