package io.outboxcdc.it.sql;

import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** The relay's statements on a table whose name needs quotes. */
class RelayStatementsIT extends EachPostgresVersion {

    private static final TableName TABLE = new TableName("public", "Order Events");

    @Test
    void aRowIsReadMarkedAndDeletedEvenIfAColumnIsNamedLikeTheStandardTable() throws SQLException {
        String column = "public.outbox %s";
        Database source = install();
        database.run(
                "ALTER TABLE " + TABLE.sql() + " ADD " + TableName.quote(column) + " text DEFAULT 'x'",
                "INSERT INTO " + TABLE.sql() + " (id, aggregate_type, aggregate_id, payload)"
                        + " VALUES (gen_random_uuid(), 'order', '7', '{}')");
        String shard = database.one("SELECT " + TABLE.related("shard_of").sql() + "('7', 4)");
        try (Connection connection = source.connect()) {
            OutboxLayout layout = OutboxLayout.read(connection, TABLE, List.of(column), new ArrayList<>())
                    .orElseThrow();
            ShardRows rows = new ShardRows(connection, Integer.parseInt(shard), layout);
            BatchNote note = BatchNote.of(1, rows.read(Set.of(), 10, 1_000, 1_000));
            rows.countAttempt(note.seqs());

            assertThat(rows.read(Set.of(), 10, 1_000, 1_000)).singleElement().satisfies(row -> {
                assertThat(row.values()).containsExactly("x");
                assertThat(row.attempts()).isOne();
            });
            assertThat(rows.unmarked(note)).hasSize(1);
            assertThat(rows.mark(note)).isOne();
            assertThat(rows.oldest()).isEmpty();
            assertThat(new CleanUp(source, Duration.ZERO, 10).run()).isOne();
        }
    }

    @Test
    void aLeaseIsClaimedRenewedAndReleased() throws SQLException {
        try (Connection connection = install().connect()) {
            ShardTable shards = new ShardTable(connection, TABLE, "a", Duration.ofMinutes(1));

            assertThat(shards.join()).containsExactly("a");
            Lease lease = shards.claim(1).get(0);
            assertThat(shards.renew()).containsExactly(lease);
            assertThat(ShardTable.batch(connection, TABLE, lease)).hasValue(0);
            ShardTable.release(connection, TABLE, lease);
            assertThat(shards.renew()).isEmpty();
            shards.leave();
            assertThat(database.one("SELECT count(*) FROM \"Order Events_relay\""))
                    .isEqualTo("0");
        }
    }

    private Database install() throws SQLException {
        database.install(SqlScripts.bundled()
                .named(PipelineNames.STANDARD.withOutbox(TABLE))
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "65_polling.sql")
                .with("outbox.polling", "on"));
        return new Database(database.url("postgres"), "postgres", "", TABLE);
    }
}
