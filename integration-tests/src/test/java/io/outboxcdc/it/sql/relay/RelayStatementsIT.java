package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.IdleLock;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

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
        String shard = database.one("SELECT " + Home.own(TABLE).sql("shard_of") + "('7', 4)");
        try (Connection connection = source.connect()) {
            OutboxLayout layout = OutboxLayout.read(connection, TABLE, List.of(column), new ArrayList<>())
                    .orElseThrow();
            ShardRows rows = new ShardRows(connection, Integer.parseInt(shard), layout);
            BatchNote note = BatchNote.of(1, rows.read(ShardRows.START, Set.of(), Set.of(), 10, 1_000, 1_000));
            rows.countAttempt(note.seqs());

            assertThat(rows.read(ShardRows.START, Set.of(), Set.of(), 10, 1_000, 1_000))
                    .singleElement()
                    .satisfies(row -> {
                        assertThat(row.values()).containsExactly("x");
                        assertThat(row.attempts()).isOne();
                    });
            assertThat(rows.unmarked(note)).hasSize(1);
            assertThat(rows.mark(note)).isOne();
            assertThat(rows.oldest()).isEmpty();
            assertThat(new CleanUp(source, Duration.ZERO, 10, 1_000_000).run()).isOne();
        }
    }

    @Test
    void aLargeRowThatAnEarlierReleasePublishedSurvivesEvenAHigherLimit() throws SQLException {
        Database source = install();
        String publish = "INSERT INTO " + TABLE.sql()
                + " (aggregate_type, aggregate_id, payload, published_at) VALUES ('order', '%s', to_jsonb(repeat('x', %s)), now())";
        database.run(publish.formatted("earlier", 20_000), publish.formatted("small", 10));
        assertThat(new CleanUp(source, Duration.ZERO, 10, 10_000).run()).isOne();
        database.run(publish.formatted("later", 20_000));

        assertThat(new CleanUp(source, Duration.ZERO, 10, 1_000_000).run()).isOne();

        assertThat(database.query("SELECT aggregate_id FROM " + TABLE.sql())).containsExactly("earlier");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            25 | to_jsonb(repeat(md5(n::text), 125))
            2  | to_jsonb(repeat('x', 90000))
            1  | to_jsonb(repeat('x', 200000))
            2  | '1e60000'
            40 | '{}'
            """)
    void aBatchEndsAtItsUncompressedSizeOrItsRowLimit(int expected, String payload) throws SQLException {
        Database source = install();
        database.run(
                "INSERT INTO %s (aggregate_type, aggregate_id, payload) SELECT 'order', '7', %s FROM generate_series(1, 50) AS n"
                        .formatted(TABLE.sql(), payload));
        String shard = database.one("SELECT " + Home.own(TABLE).sql("shard_of") + "('7', 4)");
        try (Connection connection = source.connect()) {
            OutboxLayout layout = OutboxLayout.read(connection, TABLE, List.of("payload", "headers"), new ArrayList<>())
                    .orElseThrow();

            assertThat(new ShardRows(connection, Integer.parseInt(shard), layout)
                            .read(ShardRows.START, Set.of(), Set.of(), 40, 100_000, 1_000_000))
                    .extracting(EventRow::seq)
                    .isEqualTo(LongStream.rangeClosed(51, 50 + expected).boxed().toList());
        }
    }

    @Test
    void aRetryFindsTheFirstEventOfEachBlockedAggregate() throws SQLException {
        Database source = install();
        database.run("""
                INSERT INTO %s (aggregate_type, aggregate_id, payload, attempts, published_at) VALUES
                    ('a', '7', '{}', 0, now()), ('a', '7', '{}', 0, NULL), ('a', '7', '{}', 1, NULL),
                    ('b', '7', '{}', 2, NULL), ('c', '7', '{}', 0, NULL), ('d', '7', '{}', 0, NULL)""".formatted(TABLE.sql()));
        String shard = database.one("SELECT " + Home.own(TABLE).sql("shard_of") + "('7', 4)");
        AggregateKey a = new AggregateKey("a", "7");
        AggregateKey b = new AggregateKey("b", "7");
        try (Connection connection = source.connect()) {
            OutboxLayout layout = OutboxLayout.read(connection, TABLE, List.of("payload"), new ArrayList<>())
                    .orElseThrow();
            ShardRows rows = new ShardRows(connection, Integer.parseInt(shard), layout);

            // At the commit, the five unpublished rows have got the numbers 7 to 11.
            assertThat(rows.failed()).isEqualTo(Map.of(a, 8L, b, 9L));
            assertThat(rows.firstOf(Set.of(a, b, new AggregateKey("d", "7")), 10))
                    .isEqualTo(Map.of(a, 7L, b, 9L));
            assertThat(rows.readBySeqs(List.of(9L, 1L, 7L), 1_000, 1_000))
                    .extracting(EventRow::seq)
                    .containsExactly(9L, 7L);
            assertThat(rows.read(ShardRows.START, Set.of(a, b), Set.of(), 10, 1_000, 1_000))
                    .extracting(EventRow::seq)
                    .containsExactly(10L, 11L);
            assertThat(rows.read(ShardRows.START, Set.of(b), Set.of("a", "d"), 10, 1_000, 1_000))
                    .extracting(EventRow::seq)
                    .containsExactly(10L);
        }
    }

    @Test
    void onlyASleepingShardHasAnIdleTimeout() throws SQLException {
        try (Connection connection = install().connect()) {
            Statements sql = new Statements(connection, TABLE);
            IdleLock lock = new IdleLock(connection, TABLE, 0);
            lock.setIdleTimeout(Duration.ofMinutes(5));

            assertThat(lock.begin()).isTrue();
            assertThat(sql.run("SHOW idle_session_timeout")).containsExactly("5min");
            lock.end();
            assertThat(sql.run("SHOW idle_session_timeout")).containsExactly("0");
        }
    }

    @Test
    void aLeaseIsClaimedRenewedAndReleased() throws SQLException {
        try (Connection connection = install().connect()) {
            ShardTable shards = new ShardTable(connection, TABLE, "a", Duration.ofMinutes(1));

            assertThat(shards.join()).containsExactly("a");
            Lease lease = shards.claim(1).get(0);
            assertThat(shards.renew()).containsExactly(lease);
            assertThat(ShardTable.batchIfLeased(connection, TABLE, lease)).hasValue(0);
            ShardTable.release(connection, TABLE, lease);
            assertThat(shards.renew()).isEmpty();
            shards.leave();
            assertThat(database.one("SELECT count(*) FROM \"Order Events_cdc\".\"Order Events_relay\""))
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
