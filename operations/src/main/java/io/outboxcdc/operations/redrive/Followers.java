package io.outboxcdc.operations.redrive;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The events that are held after the selected letters of {@link StagedLetters}. The router sees each only at its release, so one
 * queue can yield many dead letters, one after another.
 *
 * @param entries a subquery for the held events; empty if there are no hold tables
 */
public record Followers(LetterSource source, String entries, long count) {

    /** {@code selected} is NULL for an event, and tells for a dead letter whether the command resolves it. */
    private static final String ENTRIES = """
            (SELECT *, bool_or(selected) OVER queue AS after_selected, bool_or(NOT selected) OVER queue AS after_other FROM (
                SELECT waiting.*, CASE WHEN reason IS NOT NULL THEN chosen.event_id IS NOT NULL END AS selected FROM %s AS waiting
                LEFT JOIN (SELECT DISTINCT event_id, source_lsn FROM letter WHERE selected) AS chosen USING (event_id, source_lsn)) AS entry
            WINDOW queue AS (PARTITION BY slot_name, aggregate_id, held_type)) AS entry""";

    private static final String CREATE = """
            CREATE TEMPORARY TABLE follower AS
            SELECT DISTINCT event_id, source_lsn FROM %s WHERE after_selected AND reason IS NULL AND NOT releasing""";

    /** A released event can still be rejected, so it is moving until its row is gone. The relay has no slot. */
    private static final String REMAINING = """
            SELECT count(*) FILTER (WHERE NOT releasing), count(*) FILTER (WHERE NOT selected), count(*) FILTER (
                WHERE after_other IS NOT TRUE AND slot_name IN (SELECT slot_name::text FROM pg_replication_slots WHERE active UNION SELECT ''))
            FROM %s JOIN follower USING (event_id, source_lsn)""";

    private static final String IS_FOLLOWER =
            "EXISTS (SELECT FROM follower WHERE (event_id, source_lsn) = (letter.event_id, letter.source_lsn))";
    private static final String DROP_OTHER_TABLES = """
            SELECT 'DROP TABLE ' || string_agg(oid::regclass::text, ', ') || ' CASCADE' FROM pg_class
            WHERE relnamespace = pg_my_temp_schema() AND relkind = 'r' AND relname <> 'follower'""";
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Fills the table {@code letter}. */
    public interface Staging {
        void run() throws SQLException, InterruptedException;
    }

    /** How many of the events are undelivered, how many of those are new dead letters, and how many are being released. */
    public record Remaining(long events, long letters, long moving) {}

    /** Call it before the letters are resolved. */
    public static Followers of(LetterSource source) throws SQLException {
        HoldTables holds = HeldLetters.of(source).holds();
        if (holds.isEmpty()) {
            return new Followers(source, "", 0);
        }
        String entries =
                ENTRIES.formatted(holds.byAggregate(List.of(source.outbox().slot())));
        return new Followers(source, entries, source.execute(CREATE.formatted(entries)));
    }

    /** Waits until each event is delivered or follows another dead letter, unless its connector is not running. */
    public Remaining await(Duration atMost) throws SQLException, InterruptedException {
        if (count == 0) {
            return new Remaining(0, 0, 0);
        }
        SqlTransactions.commitAndEnd(source.connection());
        return Poll.until(
                () -> Sql.first(
                                source.connection(),
                                REMAINING.formatted(entries),
                                row -> new Remaining(row.getLong(1), row.getLong(2), row.getLong(3)))
                        .orElseThrow(),
                remaining -> remaining.moving == 0,
                atMost,
                PAUSE);
    }

    /** Discards the new dead letters of these events that match the selection, and returns their number. */
    public long discardRejected(Predicate<DeadLetter> selection, Duration atMost)
            throws SQLException, InterruptedException {
        StagedLetters letters = new StagedLetters(source);
        long selected = selectRejected(() -> letters.planDiscard(selection), atMost);
        letters.applyDiscard();
        return selected;
    }

    /** Stages the letters again, narrows the selection to those of these events, and returns its size. */
    public long selectRejected(Staging staging, Duration atMost) throws SQLException, InterruptedException {
        // A hold is stored before its dead letter reaches Kafka.
        long deadline = System.nanoTime() + atMost.toNanos();
        do {
            Thread.sleep(PAUSE);
            source.execute(Sql.text(source.connection(), DROP_OTHER_TABLES));
            staging.run();
        } while (!Sql.hasRows(source.connection(), "SELECT FROM letter WHERE " + IS_FOLLOWER)
                && System.nanoTime() - deadline < 0);
        source.execute("UPDATE letter SET selected = false WHERE NOT " + IS_FOLLOWER);
        return Sql.number(source.connection(), "SELECT count(*) FROM letter WHERE selected");
    }
}
