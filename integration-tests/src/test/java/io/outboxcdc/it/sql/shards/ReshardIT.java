package io.outboxcdc.it.sql.shards;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ShardedDatabase;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

import static io.outboxcdc.it.sql.fixture.ShardedDatabase.scripts;
import static io.outboxcdc.it.sql.fixture.ShardedDatabase.slots;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

/** Changing the number of shards opens no gap and no overlap. */
@Tag("ci")
class ReshardIT extends EachPostgresVersion {

    @SuppressWarnings("NullAway.Init")
    private ShardedDatabase sharded;

    @BeforeEach
    void needsRowFilters() {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        sharded = new ShardedDatabase(database);
    }

    @ParameterizedTest
    @CsvSource({"1, 3, none", "2, 3, day", "2, 1, none"})
    void eachRowGoesToEitherTheFormerSlotsOrTheNewOnes(int from, int to, String partitions) throws SQLException {
        database.install(scripts(from).with("outbox.partition_by", partitions));
        sharded.prepare(to);
        sharded.prepare(to);
        List<String> keys = sharded.write();
        assertThat(sharded.findings(slots(to)[0])).contains("ERROR SHARD_CUTOVER_PENDING slot " + slots(to)[0]);

        try (Connection writer = database.connect();
                Statement open = writer.createStatement()) {
            open.execute("BEGIN; SELECT pg_logical_emit_message(true, 'before the switch', '')");
            sharded.migrate("reshard_1_switch");
            open.execute(Events.insertWith("aggregate_id", "'key-0'") + "; COMMIT");
        }
        sharded.migrate("reshard_1_switch");
        database.install(SqlScripts.bundled());
        sharded.write();
        assertThat(sharded.findings(slots(to)[0])).contains("ERROR SHARD_CUTOVER_PENDING slot " + slots(from)[0]);
        assertThat(sharded.findings(slots(from)[0])).isEmpty();
        assertThatThrownBy(() -> sharded.migrate("reshard_2_retire")).hasMessageContaining("slot " + slots(from)[0]);

        assertThat(sharded.consume(slots(from))).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(sharded.findings(slots(to)[0]))
                .as("advanced, but not by a connector")
                .contains("ERROR SHARD_CUTOVER_PENDING slot " + slots(from)[0]);
        for (String slot : slots(from)) {
            database.run(
                    "UPDATE outbox_slot SET delivered_lsn = pg_current_wal_lsn(), delivered_at = now() WHERE slot_name = '"
                            + slot + "'");
        }
        assertThat(sharded.findings(slots(to)[0]))
                .hasSize(from)
                .allMatch(found -> found.startsWith("WARNING SHARD_RETIRED"));
        assertThat(sharded.consume(slots(to)))
                .hasSize(keys.size() + 1)
                .containsAll(keys)
                .contains("key-0");
        sharded.migrate("reshard_2_retire");
        assertThat(database.query("SELECT slot_name FROM pg_replication_slots")).containsExactlyInAnyOrder(slots(to));
        assertThat(sharded.replayPending()).isEmpty();
        assertThat(sharded.findings(slots(to)[0])).isEmpty();
    }

    @Test
    void anIncompletePreparationIsNotSwitchedAndCanBeCancelled() throws SQLException {
        database.apply();
        sharded.prepare(2);
        database.run("SELECT pg_drop_replication_slot('outbox_2_of_2')");

        assertThatThrownBy(() -> sharded.migrate("reshard_1_switch")).hasMessageContaining("outbox_2_of_2");
        assertThatThrownBy(() -> sharded.prepare(3)).hasMessageContaining("reshard_2_retire");
        sharded.migrate("reshard_2_retire");

        assertThat(database.query("SELECT pubname FROM pg_publication")).containsExactly("outbox");
        assertThat(sharded.write()).isEqualTo(sharded.consume("outbox"));
    }

    @Test
    void aFormerSlotThatIsLostIsReplayedThroughTheNewOnes() throws SQLException {
        database.apply();
        sharded.prepare(2);
        List<String> keys = sharded.write();
        sharded.migrate("reshard_1_switch");
        database.run("SELECT pg_drop_replication_slot('outbox')");
        assertThatThrownBy(() -> sharded.migrate("reshard_2_retire")).hasMessageContaining("--replay-since");
        assertThat(sharded.recreate("outbox")).isOne();

        for (String slot : slots(2)) {
            assertThat(sharded.recreate(slot)).isZero();
        }
        database.run("DELETE FROM outbox_slot WHERE slot_name = 'outbox'");
        sharded.migrate("reshard_2_retire");

        assertThat(sharded.consume(slots(2))).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    @Tag("smoke")
    void aPipelineWithItsOwnNamesIsReshardedBesideAnother() throws SQLException {
        PipelineNames names = PipelineNames.of("mail-out")
                .withOutbox(new TableName("public", "My Events"))
                .withInbox(new TableName("public", "seen"));
        database.apply();
        database.install(SqlScripts.bundled().named(names));

        database.install(scripts(2).with("outbox.reshard", "on").named(names));
        database.install(SqlScripts.migrations().named(names).only("migrations/reshard_1_switch.sql"));
        sharded.consume(names.slot());
        database.install(SqlScripts.migrations().named(names).only("migrations/reshard_2_retire.sql"));

        assertThat(database.query("SELECT slot_name FROM pg_replication_slots"))
                .containsExactlyInAnyOrder("outbox", "mail_out_outbox_1_of_2", "mail_out_outbox_2_of_2");
    }
}
