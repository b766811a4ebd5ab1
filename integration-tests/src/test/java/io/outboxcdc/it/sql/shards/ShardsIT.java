package io.outboxcdc.it.sql.shards;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.sql.fixture.ShardedDatabase.scripts;
import static io.outboxcdc.it.sql.fixture.ShardedDatabase.slots;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

/** Shards cover each row once, and the checks notice when they do not. */
@Tag("ci")
class ShardsIT extends EachPostgresVersion {

    @SuppressWarnings("NullAway.Init")
    private ShardedDatabase sharded;

    @BeforeEach
    void needsRowFilters() {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        sharded = new ShardedDatabase(database);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    @Tag("smoke")
    void eachRowReachesOneShardAlsoAfterReapplying(String partitions) throws SQLException {
        database.install(scripts(3).with("outbox.partition_by", partitions));
        assertThat(sharded.replayPending()).isEmpty();
        database.run("ALTER TABLE outbox ADD COLUMN tenant text");

        database.install(SqlScripts.bundled());
        assertThatThrownBy(() -> database.install(scripts(2))).hasMessageContaining("outbox.reshard");
        List<String> keys = sharded.write();

        assertThat(sharded.consume(slots(3))).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactlyInAnyOrder(slots(3));
        assertThat(sharded.replayPending()).isEmpty();
        assertThat(sharded.findings("outbox_1_of_3")).isEmpty();
    }

    @Test
    void aMoveToPartitionsKeepsTheShards() throws SQLException {
        database.install(scripts(2));
        database.run("SET outbox.partition_by = 'day'");
        sharded.migrate("outbox_to_partitions_1_prepare");
        sharded.migrate("outbox_to_partitions_2_swap");

        List<String> keys = sharded.write();

        assertThat(sharded.consume(slots(2))).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(sharded.findings("outbox_1_of_2")).isEmpty();
    }

    @Test
    void aWrongFilterIsCriticalForItsOwnShardAndTheScriptRestoresIt() throws SQLException {
        database.install(scripts(2));
        assertThat(sharded.replayPending()).isEmpty();
        Map<String, String> codes = Map.of(
                "false",
                "SHARD_GAP",
                Shard.of("outbox_1_of_2").filter(),
                "SHARD_GAP",
                Shard.of("outbox_2_of_3").filter(),
                "SHARD_FILTER",
                "aggregate_type = 'Order'",
                "SHARD_FILTER");

        for (Map.Entry<String, String> fault : codes.entrySet()) {
            database.run("ALTER PUBLICATION outbox_2_of_2 SET TABLE outbox WHERE (" + fault.getKey() + ")");
            String finding = fault.getValue() + " publication outbox_2_of_2";
            assertThat(sharded.findings("outbox_2_of_2")).contains("CRITICAL " + finding);
            assertThat(sharded.findings("outbox_1_of_2"))
                    .contains("ERROR " + finding)
                    .allMatch(found -> found.startsWith("ERROR"));
        }
        assertThat(sharded.recreate("outbox_2_of_2")).isOne();
        database.install(SqlScripts.bundled());

        assertThat(sharded.findings("outbox_2_of_2")).isEmpty();
        assertThat(sharded.replayPending()).containsExactly("outbox_2_of_2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SHARD_OVERLAP publication outbox_2_of_2 | ALTER PUBLICATION outbox_2_of_2 SET TABLE outbox
            SHARD_OVERLAP publication outbox_2_of_2 | ALTER PUBLICATION outbox_2_of_2 SET TABLES IN SCHEMA public
            SHARD_GAP publication outbox_2_of_2     | ALTER PUBLICATION outbox_2_of_2 RENAME TO other
            SHARD_GAP publication outbox_2_of_2     | ALTER PUBLICATION outbox_2_of_2 DROP TABLE outbox
            SHARD_COUNT publication outbox          | CREATE PUBLICATION outbox FOR TABLE outbox
            SHARD_WITHOUT_SLOT slot outbox_2_of_2   | SELECT pg_drop_replication_slot('outbox_2_of_2')
            """)
    void aFaultOfAnotherShardIsAnError(String finding, String fault) throws SQLException {
        database.install(scripts(2));

        database.run(PublicationGuard.anyway(fault));

        assertThat(sharded.findings("outbox_1_of_2")).containsExactly("ERROR " + finding);
    }

    @Test
    void aLockedTableIsNotAFault() throws SQLException {
        database.install(scripts(2));
        database.run("ALTER ROLE outbox_monitor SET lock_timeout = '5s'");
        try (Connection locker = database.connect();
                Statement lock = locker.createStatement()) {
            lock.execute("BEGIN; LOCK TABLE outbox");

            assertThat(sharded.findings("outbox_1_of_2")).isEmpty();
        }
    }

    @Test
    void retentionWaitsForTheSlowestShard() throws SQLException {
        String delete = "SELECT deleted FROM outbox_delete_old()";
        database.install(scripts(2));
        database.run(Upkeep.WITHOUT_AUDIT, Upkeep.insertFrom(30), delete);

        sharded.consume("outbox_1_of_2");
        assertThat(database.one(delete)).isEqualTo("0");

        sharded.consume("outbox_2_of_2");
        assertThat(database.one(delete)).isEqualTo("1");
    }

    @Test
    void anAdvancedShardSkipsAndReplaysOnlyItsOwnRows() throws SQLException {
        database.install(scripts(2));
        List<String> missing = new ArrayList<>(sharded.write());
        missing.removeAll(sharded.consume("outbox_1_of_2"));

        assertThat(sharded.change("advance", "outbox_2_of_2", "--to=end")).isZero();
        assertThat(database.one("SELECT lost FROM outbox_slot_log")).contains(missing.size() + " events");
        assertThat(sharded.replayPending()).containsExactly("outbox_2_of_2");
        assertThat(sharded.recreate("outbox_2_of_2")).isZero();

        assertThat(sharded.consume("outbox_2_of_2")).isNotEmpty().isEqualTo(missing);
        assertThat(sharded.consume("outbox_1_of_2")).isEmpty();
    }

    @Test
    void tableFreeEventsAndInvalidSettingsAreRefused() throws SQLException {
        assertThatThrownBy(() -> database.install(scripts(65))).hasMessageContaining("outbox.shards");
        SqlScripts tableFree = scripts(2).with("outbox.table_free", "on");
        assertThatThrownBy(() -> database.install(tableFree)).hasMessageContaining("outbox.table_free");

        database.install(scripts(2));
        assertThatThrownBy(() -> database.install(scripts(2).only("40_slot.sql").with("outbox.slot_name", "other")))
                .hasMessageContaining("other_1_of_2");
        assertThatThrownBy(() -> database.install(tableFree.only("60_table_free.sql")))
                .hasMessageContaining("outbox.table_free");
    }
}
