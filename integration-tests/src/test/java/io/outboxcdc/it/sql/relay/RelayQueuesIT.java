package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.LetterRows;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.HoldChecks;
import io.outboxcdc.relay.hold.Holds;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import static io.outboxcdc.router.internal.smt.model.DeadLetterReason.PAYLOAD_MISSING;
import static io.outboxcdc.router.internal.smt.model.DeadLetterReason.TYPE_MISSING;
import static io.outboxcdc.router.internal.smt.model.DeadLetterReason.TYPE_NOT_ALLOWED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The relay's queues and kept rows, with its own role, on a table whose name needs quotes. Each event's payload is its number. */
@SuppressWarnings("NullAway.Init") // before each test
class RelayQueuesIT extends EachPostgresVersion {

    private static final TableName TABLE = new TableName("public", "Events");
    private static final Lease LEASE = new Lease(0, 0);

    private Database source;
    private Statements sql;
    private Statements operator;
    private OutboxLayout layout;
    private ShardRows rows;
    private Holds holds;
    private long batch;

    @BeforeEach
    void install() throws SQLException {
        database.install(SqlScripts.bundled()
                .named(PipelineNames.STANDARD.withOutbox(TABLE))
                .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql")
                .with("outbox.polling", "on")
                .with("outbox.polling_shards", "1"));
        source = new Database(database.url("outbox_relay"), "outbox_relay", "", TABLE);
        sql = new Statements(source.connect(), TABLE);
        operator = new Statements(database.connect(), TABLE);
        layout = OutboxLayout.read(sql.connection(), TABLE, List.of("payload"), new ArrayList<>())
                .orElseThrow();
        rows = new ShardRows(sql.connection(), 0, layout);
        restart();
    }

    @AfterEach
    void disconnect() throws SQLException {
        sql.connection().close();
        operator.connection().close();
    }

    @Test
    void aRedriveKeepsItsPlaceWhenItIsRejectedAgainAndAcrossCrashes() throws SQLException {
        for (String check : operator.run(
                "SELECT quote_ident(conname) FROM pg_constraint WHERE conrelid = ?::regclass AND contype = 'c'",
                TABLE.sql())) {
            operator.run("ALTER TABLE {outbox} DROP CONSTRAINT " + check);
        }
        write("", 1);
        publish(reject(TYPE_MISSING));
        write("order", 2, 3, 4);
        assertThat(drain()).isEmpty();
        assertThat(rows.oldest()).isEmpty();

        write(" ", 1);
        assertThat(publish(reject(TYPE_MISSING))).containsExactly(1);
        assertThat(drain()).isEmpty();
        write("order", 5, 1);
        reject(PAYLOAD_MISSING);
        restart();

        assertThat(drain()).containsExactly(1, 2, 3, 4, 5);
        assertThat(operator.exists("SELECT FROM {outbox_waiting}")).isFalse();
    }

    @Test
    void aRefusedTypeHoldsOnlyItself() throws SQLException {
        write("ordr", 1, 2);
        publish(reject(TYPE_NOT_ALLOWED));
        write("order", 3);

        assertThat(drain()).containsExactly(3);
    }

    @Test
    void otherTypesFlowAndADecisionAppliesOnlyToAnEarlierLetter() throws SQLException {
        decide("NULL");
        write("order", 1, 2, 3, 4);
        write("invoice", 5);
        publish(reject(PAYLOAD_MISSING));
        assertThat(drain()).containsExactly(5);

        operator.run("DELETE FROM {outbox} WHERE payload = '3'");
        decide("NULL");

        assertThat(drain()).containsExactly(2, 4);
        assertThat(operator.exists("SELECT FROM {outbox_waiting}")).isFalse();
    }

    @Test
    void aRedriveUnderANewIdStaysFirstWhileKafkaRefusesIt() throws SQLException {
        write("order", 1, 2, 3, 4, 5);
        publish(reject(PAYLOAD_MISSING));
        drain();
        write("order", 9);
        decide("md5('9')::uuid");

        AggregateKey refused = poll(Set.of()).get(0).aggregate();

        assertThat(poll(Set.of(refused))).isEmpty();
        assertThat(holds.isReleasing()).isFalse();
        assertThat(drain()).containsExactly(9, 2, 3, 4, 5);
    }

    @Test
    void onlyTheCurrentHoldingOwnerMayPublishAHeldShard() throws SQLException {
        write("order", 1, 2);
        publish(reject(PAYLOAD_MISSING));
        operator.run("UPDATE {outbox_shard} SET epoch = 1");

        assertThatThrownBy(this::drain).hasMessageContaining("taken over");
        assertThatThrownBy(() -> HoldChecks.requireNone(sql, 1, 0)).hasMessageContaining("HOLDS_REMAIN");
        assertThat(HoldChecks.atStart(sql, layout, true)).isEmpty();
        operator.run("UPDATE {outbox_held} SET slot_name = 'outbox'");
        assertThat(HoldChecks.atStart(sql, layout, true).orElseThrow()).startsWith("HOLDS_REMAIN");
    }

    @Test
    void retentionKeepsTheRowOfALetter() throws SQLException {
        write("order", 1, 2);
        List<EventRow> next = poll(Set.of());
        List<Letter> letters = List.of(new Letter(next.get(0), PAYLOAD_MISSING.name(), false));
        CleanUp cleanUp = new CleanUp(source, Duration.ZERO, 10, 1_000_000);
        new LetterRows(sql, 0).announce(letters, BatchNote.of(1, next));
        publish(next);

        cleanUp.run();
        assertThat(operator.run("SELECT payload FROM {outbox}")).containsExactly("1");
    }

    @Test
    void holdingNeedsItsTable() throws SQLException {
        operator.run("DROP TABLE {outbox_held} CASCADE");

        assertThat(HoldChecks.atStart(sql, layout, false)).isEmpty();
        assertThat(HoldChecks.atStart(sql, layout, true).orElseThrow()).startsWith("HOLD_TABLES_MISSING");
    }

    private void restart() throws SQLException {
        holds = new Holds(sql, LEASE, 1, 10);
        holds.resume();
    }

    /** Writing a number again redrives it. */
    private void write(String type, int... numbers) throws SQLException {
        for (int number : numbers) {
            operator.run("""
                    DELETE FROM {outbox} WHERE payload = '%1$s';
                    INSERT INTO {outbox} (id, aggregate_type, aggregate_id, payload) VALUES (md5('%1$s')::uuid, ?, 'a', '%1$s')""".formatted(number), type);
        }
    }

    private void decide(String newId) throws SQLException {
        operator.run(
                "INSERT INTO {outbox_hold_decision} (event_id, source_lsn, new_event_id) VALUES (md5('1')::uuid, '', "
                        + newId + ")");
    }

    @Test
    void theRowOfAnIncompleteDeadLetterIsCopiedWhereMaintenanceIsInstalled() throws SQLException {
        write("order", 1);
        List<EventRow> next = poll(Set.of());
        List<Letter> letters = List.of(new Letter(next.get(0), "RECORD_TOO_LARGE", true));
        new LetterRows(sql, 0).announce(letters, BatchNote.of(1, next));

        database.install(SqlScripts.bundled()
                .named(PipelineNames.STANDARD.withOutbox(TABLE))
                .only("25_upkeep.sql", "65_polling.sql")
                .with("outbox.polling", "on"));
        new LetterRows(sql, 0).announce(letters, BatchNote.of(1, next));

        assertThat(operator.run("SELECT columns ->> 'payload' FROM {outbox_kept_copy}"))
                .containsExactly("1");
    }

    private List<EventRow> poll(Set<AggregateKey> blocked) throws SQLException {
        List<EventRow> next =
                new ArrayList<>(holds.admit(rows.read(ShardRows.START, blocked, Set.of(), 10, 1_000, 1_000)));
        next.addAll(holds.release(blocked, 2, ids -> rows.readByIds(ids, 1_000, 1_000)));
        return next;
    }

    /** Prepares a batch in which the next event is a letter. */
    private List<EventRow> reject(DeadLetterReason reason) throws SQLException {
        EventRow row = poll(Set.of()).get(0);
        holds.hold(List.of(new Letter(row, reason.name(), false)));
        return List.of(row);
    }

    private List<Integer> publish(List<EventRow> next) throws SQLException {
        assertThat(holds.mark(rows, BatchNote.of(++batch, next))).isEqualTo(next.size());
        return next.stream()
                .map(row -> Integer.valueOf(String.valueOf(row.values().get(0))))
                .toList();
    }

    private List<Integer> drain() throws SQLException {
        List<Integer> published = new ArrayList<>();
        do {
            published.addAll(publish(poll(Set.of())));
        } while (holds.isReleasing());
        return published;
    }
}
