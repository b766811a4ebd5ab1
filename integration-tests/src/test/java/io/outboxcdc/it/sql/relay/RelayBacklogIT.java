package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.BacklogReader;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Polls beside a blocked backlog must read few rows, and must still find every other event in its order. */
@Tag("ci")
@SuppressWarnings("NullAway.Init") // in install
class RelayBacklogIT extends EachPostgresVersion {

    private static final int BACKLOG = 2_000;
    private static final Duration FULL_READ = Duration.ofMillis(80);

    private final Set<AggregateKey> blocked = new HashSet<>();
    private final Set<String> blockedTypes = new HashSet<>(Set.of("missing"));
    private long nanoTime;
    private Statements relay;
    private ShardRows rows;
    private BacklogReader reader;

    @BeforeEach
    void install() throws SQLException {
        database.install(SqlScripts.bundled()
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "65_polling.sql")
                .with("outbox.polling", "on")
                .with("outbox.polling_notify", "off")
                .with("outbox.polling_shards", "1"));
        Connection connection =
                new Database(database.url("outbox_relay"), "outbox_relay", "", TableName.OUTBOX).connect();
        relay = new Statements(connection, TableName.OUTBOX);
        OutboxLayout layout = OutboxLayout.read(connection, TableName.OUTBOX, List.of("event_type"), new ArrayList<>())
                .orElseThrow();
        rows = new ShardRows(connection, 0, layout);
        reader = new BacklogReader(relay, rows, () -> nanoTime);
    }

    @AfterEach
    void disconnect() throws SQLException {
        relay.connection().close();
    }

    @Test
    void aHundredPollsReadFewerRowsThanTheGrowingBacklogHas() throws SQLException {
        database.run(backlog(10 * BACKLOG));
        settle();
        database.run(event("first"), backlog(1));
        assertThat(poll()).containsExactly("first");
        // Inside a transaction, the server does not flush the connection's statistics.
        relay.connection().setAutoCommit(false);
        long before = rowsRead();

        for (int i = 0; i < 50; i++) {
            database.run(event("healthy" + i), backlog(1));
            assertThat(poll()).containsExactly("healthy" + i);
            assertThat(poll()).isEmpty();
        }

        assertThat(rowsRead() - before).isBetween(50L, 5L * BACKLOG);
    }

    @Test
    void anEventThatCommitsLateAmongTheBacklogPrecedesItsSuccessor() throws SQLException {
        try (Connection writer = database.connect()) {
            writer.setAutoCommit(false);
            new Statements(writer, TableName.OUTBOX).run(event("late"));
            database.run(backlog(BACKLOG));
            settleBesideHealthyEvents();

            writer.commit();
        }
        database.run(event("successor"));

        assertThat(poll()).containsExactly("late", "successor");
    }

    @Test
    void aPreparedTransactionCountsAsOpen() throws SQLException {
        try (Connection writer = database.connect()) {
            Statements sql = new Statements(writer, TableName.OUTBOX);
            sql.run("BEGIN; " + event("prepared"));
            database.run(backlog(BACKLOG));
            settle();
            sql.run("PREPARE TRANSACTION 'relay backlog'");
        }
        try {
            settleBesideHealthyEvents();
        } finally {
            database.run("COMMIT PREPARED 'relay backlog'");
        }
        database.run(event("successor"));

        assertThat(poll()).containsExactly("prepared", "successor");
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // The same case, with fewer privileges.
    void withoutAccessToTheLocksEveryReadIsAFullOne() throws SQLException {
        database.run("REVOKE SELECT ON pg_locks FROM PUBLIC");
        try {
            anEventThatCommitsLateAmongTheBacklogPrecedesItsSuccessor();
        } finally {
            database.run("GRANT SELECT ON pg_locks TO PUBLIC");
        }
    }

    @Test
    void anUnblockedAggregateResumesWithItsFirstEvent() throws SQLException {
        blocked.add(new AggregateKey("order", "7"));
        database.run(event("waiting"), backlog(BACKLOG));
        settle();

        blocked.clear();

        assertThat(poll()).containsExactly("waiting");
    }

    @Test
    void anUnblockedTypeResumesWhileAnotherStaysBlocked() throws SQLException {
        blockedTypes.add("order");
        database.run(event("waiting"), backlog(BACKLOG));
        settle();

        blockedTypes.remove("order");

        assertThat(poll()).containsExactly("waiting");
    }

    @Test
    void aReplayThatBeginsAmongTheBacklogKeepsItsOrder() throws SQLException {
        database.run(event("first"), backlog(BACKLOG));
        assertThat(poll()).containsExactly("first");
        settleBesideHealthyEvents();

        database.run("UPDATE outbox SET published_at = NULL WHERE aggregate_type = 'order'");

        assertThat(poll()).containsExactly("first", "healthy0", "healthy1");
    }

    @Test
    void aReplayOfAnEarlierOwnersEventsKeepsItsOrder() throws SQLException {
        database.run(event("first"), backlog(BACKLOG), event("second"));
        database.run("UPDATE outbox SET published_at = now() WHERE aggregate_type = 'order'");
        settle();

        database.run("UPDATE outbox SET published_at = NULL WHERE aggregate_type = 'order'");

        assertThat(poll()).containsExactly("first", "second");
    }

    @Test
    void aReplayEntirelyAmongTheBacklogIsFoundByTheNextFullRead() throws SQLException {
        database.run(event("replayed"), backlog(BACKLOG));
        assertThat(poll()).containsExactly("replayed");
        settle();

        database.run("UPDATE outbox SET published_at = NULL WHERE aggregate_type = 'order'");
        nanoTime += Duration.ofSeconds(10).toNanos();

        assertThat(poll()).containsExactly("replayed");
    }

    private void settleBesideHealthyEvents() throws SQLException {
        settle();
        for (int i = 0; i < 2; i++) {
            database.run(event("healthy" + i));
            assertThat(poll()).containsExactly("healthy" + i);
        }
    }

    private void settle() throws SQLException {
        for (int i = 0; i < 3; i++) {
            assertThat(poll()).isEmpty();
        }
    }

    /** Reads and marks the next events, and returns their event types. */
    private List<String> poll() throws SQLException {
        List<EventRow> events = reader.read(blocked, blockedTypes, seq -> {
            nanoTime += seq == ShardRows.START ? FULL_READ.toNanos() : 0;
            return rows.read(seq, blocked, blockedTypes, 10, 10_000, 10_000);
        });
        reader.sending(events);
        for (EventRow event : events) {
            database.run("UPDATE outbox SET published_at = now() WHERE id = '" + event.id() + "'");
        }
        return events.stream()
                .map(event -> String.valueOf(event.values().get(0)))
                .toList();
    }

    private long rowsRead() throws SQLException {
        return Long.parseLong(relay.run("""
                SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class
                WHERE relname IN ('outbox', 'outbox_unpublished')""").get(0));
    }

    private static String event(String name) {
        return "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('order', '7', '%s', '{}')"
                .formatted(name);
    }

    private static String backlog(int events) {
        return "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'missing', n, '{}' FROM generate_series(1, %s) AS n"
                .formatted(events);
    }
}
