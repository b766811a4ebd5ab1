package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.leftovers;
import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** A first {@code schema apply} installs all the parts in use and no others, or changes nothing. */
@Tag("ci")
class WholeInstallationIT extends EachPostgresVersion {

    @Test
    void aProducerGetsOnlyThePartsThatItUses() throws SQLException {
        String printed = Outboxctl.run(
                        Map.of("JDBC_URL", database.url("postgres")), "schema", "apply", "--set=payload_type=text")
                .expect(0)
                .everything();

        assertThat(leftovers(database)).noneMatch(name -> name.contains("inbox"));
        assertThat(printed)
                .contains("payload_type=text")
                .doesNotContain("polling", "table_free", "inbox", "max_record_bytes");
    }

    @Test
    void partsThatAreInstalledAreUpgraded() throws Exception {
        database.apply(
                SchemaUpgradeIT.released("0.12.0").with("outbox.polling", "on").with("outbox.table_free", "on"));

        assertThat(schema(database, "apply").expect(0).at("/scripts")).contains("60_", "65_", "70_");

        schema(database, "status").expect(0);
    }

    @Test
    void everythingThatTheServerLacksIsNamedAtOnce() throws SQLException {
        database = databases.create(
                version,
                Map.of(
                        "wal_level", "replica",
                        "track_commit_timestamp", "off",
                        "outbox.writers_lock", "",
                        "max_replication_slots", "0",
                        "max_wal_senders", "0"));
        database.run("CREATE ROLE plain LOGIN", "ALTER DATABASE " + database.name() + " OWNER TO plain");

        String refusal = schema(Map.of("JDBC_URL", database.url("plain")), "apply")
                .expect(1)
                .errors();

        assertThat(refusal)
                .contains("wal_level", "track_commit_timestamp", "max_replication_slots", "max_wal_senders")
                .contains("ALTER ROLE plain REPLICATION;", "CREATE ROLE outbox_owner;");
        assertThat(leftovers(database)).isEmpty();
        // Neither of these needs a slot.
        schema(database, "apply", "--set=polling=on").expect(0);
        schema(database, "apply", "--name=tests", "--table=tests.outbox", "--set=replication=off")
                .expect(0);
    }

    @Test
    void withoutAFreeSlotNothingIsChanged() throws SQLException {
        database.run("SELECT pg_create_logical_replication_slot('other_' || n, 'pgoutput')"
                + " FROM generate_series(1, current_setting('max_replication_slots')::int) AS n");

        assertThat(schema(database, "apply").expect(1).errors()).contains("max_replication_slots");
        assertThat(leftovers(database)).isEmpty();

        database.run("SELECT pg_drop_replication_slot('other_1')");
        schema(database, "apply").expect(0);
        // The installation's own slot now fills the server.
        schema(database, "apply").expect(0);
    }

    @Test
    void aMistakeThatOnlyALateScriptFindsChangesNothing() throws SQLException {
        schema(database, "apply", "--set=server_offsets=maybe").expect(1);

        assertThat(leftovers(database)).isEmpty();
    }

    @Test
    void rowsThatPrecedeTheSlotAreRefusedBeforeAnyChange() throws SQLException {
        database.run("""
                CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), aggregate_type text, aggregate_id text,
                    event_type text, payload jsonb, headers jsonb, created_at timestamptz DEFAULT now())""", Events.INSERT);

        assertThat(schema(database, "apply").expect(1).errors()).contains("--set existing_rows=delivered");
        assertThat(leftovers(database)).containsExactly("outbox");

        schema(database, "apply", "--set=existing_rows=delivered").expect(0);
    }
}
