package io.outboxcdc.it.sql.relay;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A replay on the relay's table follows the commit order of writers that take no lock. */
@Tag("full")
class RelayReplayIT extends EachPostgresVersion {

    private static final String INSERT =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '1', to_jsonb(?::int))";

    @BeforeEach
    void writeAndPublish() throws SQLException {
        install();
        assertThat(database.one("SHOW track_commit_timestamp")).isEqualTo("off");
        writeFourAfter(0);
        assertThat(publish()).containsExactly("1", "2", "3", "4");
    }

    /** Each switch is the cutover's change of the default. The relay marks its last rows after the connector's first ones. */
    @Test
    void rowsKeepTheirCommitOrderAcrossSwitchesOfThePublisher() throws SQLException {
        database = databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", "on"));
        install();
        writeFourAfter(0);
        database.run("ALTER TABLE outbox ALTER published_at SET DEFAULT now()");
        writeFourAfter(4);
        publish();
        assertThat(replayOrder()).hasSize(8).isSorted();

        database.run("ALTER TABLE outbox ALTER published_at DROP DEFAULT");
        write(9);
        publish();

        assertThat(replayOrder()).hasSize(9).isSorted();
        for (String name : List.of("first", "second")) {
            replay("--aggregate-type=order", "--name=" + name).expect(0);
            assertThat(publish()).hasSize(9).isSorted();
        }
    }

    @Test
    void repairsSortByTheCommitAndClaimThatOrder() throws SQLException {
        assertThat(replayOrder()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void eachReplayOfTheSameRowsFollowsTheCommitOrder() throws SQLException {
        for (String rate : List.of("3", "1000")) {
            CommandResult replay = replay("--aggregate-type=order", "--rate=" + rate, "--name=at-" + rate);

            assertThat(replay.expect(0).text()).doesNotContain("RECOVERY_ORDER");
            assertThat(publish()).containsExactly("1", "2", "3", "4");
        }
    }

    /** The replay gave its row a number after those of the later events. */
    @Test
    void anEventThatWasReplayedWithoutTheLaterOnesKeepsItsPlace() throws SQLException {
        database.run("UPDATE outbox SET aggregate_id = '2' WHERE payload::int > 2");
        replay("--aggregate-id=1").expect(0);
        assertThat(publish()).containsExactly("1", "2");

        replay("--aggregate-type=order").expect(0);

        assertThat(publish()).containsExactly("1", "2", "3", "4");
    }

    /** Moving it would let its aggregate's later events overtake its first copy. */
    @Test
    void aPendingEventStaysAndIsReportedAsOvertakenInACompactedTopic() throws SQLException {
        write(5);

        replay("--aggregate-type=order").expect(3);

        assertThat(publish()).containsExactly("5", "1", "2", "3", "4");
        replay("--aggregate-type=order").expect(0);
        assertThat(publish()).containsExactly("5");
    }

    /** Release 0.11.0 recorded a command number, and no {@code seq}. */
    @Test
    void aRowThatAnEarlierReleaseReinsertedIsOrderedByItsCreationTime() throws SQLException {
        write(5);
        publish();
        replay(database.one("SELECT id FROM outbox WHERE payload = '5'")).expect(0);
        database.run("UPDATE outbox_origin SET nth = 0");
        write(6);
        publish();

        replay("--aggregate-type=order").expect(0);

        assertThat(publish()).containsExactly("1", "2", "3", "4", "5", "6");
    }

    /** Also asserts that the order is not in doubt. */
    private List<String> replayOrder() throws SQLException {
        try (Connection connection = database.connect()) {
            ReplayQueue queue = ReplayQueue.ofSession(
                    connection, OutboxTables.of(Optional.empty()).selected(connection), "queued");
            queue.select(order -> "true");
            assertThat(queue.ordersWithoutCommitTime()).isEmpty();
            return Sql.texts(
                    connection,
                    "SELECT (SELECT payload FROM outbox WHERE ctid = place) FROM queued ORDER BY " + RowOrder.COLUMNS);
        }
    }

    private void install() throws SQLException {
        database.apply(SqlScripts.bundled()
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql")
                .with("outbox.polling", "on"));
    }

    /** The events commit as 1, 2, 3, 4, and are inserted as 3, 4, 2, 1. */
    private void writeFourAfter(int last) throws SQLException {
        try (Connection slowest = database.connect();
                Connection slow = database.connect()) {
            slowest.setAutoCommit(false);
            slow.setAutoCommit(false);
            Sql.execute(slowest, INSERT, last + 3);
            Sql.execute(slowest, INSERT, last + 4);
            Sql.execute(slow, INSERT, last + 2);
            write(last + 1);
            slow.commit();
            slowest.commit();
        }
    }

    private void write(int event) throws SQLException {
        database.run(INSERT.replace("?", String.valueOf(event)));
    }

    /** Marks the pending events as the relay does, and returns them in its order. */
    private List<String> publish() throws SQLException {
        return database.query("""
                WITH marked AS (UPDATE outbox SET published_at = clock_timestamp() WHERE published_at IS NULL RETURNING payload, seq)
                SELECT payload FROM marked ORDER BY seq""");
    }

    private CommandResult replay(String... selection) {
        return Outboxctl.run(
                Map.of("JDBC_URL", database.url("postgres")),
                ("replay --yes " + String.join(" ", selection)).split(" "));
    }
}
