package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The transaction that replays events while writers continue. It reinserts the backlog, then catches up with what was committed
 * meanwhile, and locks writers out only for the last round. A slot delivers a transaction at its commit, so once the slot is
 * advanced past the originals it delivers every event once and in order.
 */
final class ReplayTransaction {
    private static final int LOCK_ATTEMPTS = 12;
    private static final int MAX_ROUNDS = 20;
    private static final int MAX_SLOWER_ROUNDS = 3;
    private static final Duration SHORT_ROUND = Duration.ofMillis(200);

    private static final String AGGREGATE = "hashtextextended(ROW(aggregate_type, aggregate_id)::text, 0)";

    private static final String RECORD_AGGREGATES = """
            INSERT INTO replayed SELECT %s, max(created_at) FILTER (WHERE created_at <= statement_timestamp()) FROM %s GROUP BY 1
            ON CONFLICT (aggregate) DO UPDATE SET latest = greatest(replayed.latest, excluded.latest)""";

    private static final String OF_AGGREGATE = "(SELECT latest FROM replayed WHERE aggregate = " + AGGREGATE + ")";

    private final Connection connection;
    private final MissingEvents missing;
    private final ReplayQueue queue;
    private final SlotContents held;
    private final SlotStream stream;
    private final WritePause pause;
    private final Consumer<String> progress;
    private boolean keepsPosition;
    private long events;
    private long duplicates;

    ReplayTransaction(MissingEvents missing, SlotStream stream, WritePause pause, Consumer<String> progress)
            throws SQLException {
        this.connection = missing.scope().connection();
        this.missing = missing;
        this.held =
                new SlotContents(missing, !missing.scope().outbox().pipeline().usesOutboxConnector());
        this.queue = ReplayQueue.withoutSaving(connection, missing.scope().tables());
        this.stream = stream;
        this.pause = pause;
        this.progress = progress;
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE replayed (aggregate bigint PRIMARY KEY, latest timestamptz) ON COMMIT DROP");
    }

    /**
     * Replays and returns with writers locked out. The caller commits.
     *
     * @param lockFirst whether reinserting rows beside writers could deadlock with them
     */
    SlotReplay.Result run(boolean lockFirst) throws SQLException {
        for (int attempt = 1; !pause.tryLockAndRelease(); attempt++) {
            lockFailed(attempt);
        }
        queueBacklog();
        progress.accept("Reinserting " + Words.count(queue.size(), "event") + ".");
        if (lockFirst) {
            for (int attempt = 1; !pause.tryLock(); attempt++) {
                lockFailed(attempt);
            }
            move();
        } else {
            move();
            catchUp();
            for (int attempt = 1; !pause.tryLock(); attempt++) {
                lockFailed(attempt);
                catchUp();
            }
        }
        Lsn position = replayNewRows();
        return new SlotReplay.Result(events, duplicates, keepsPosition ? Optional.empty() : Optional.of(position));
    }

    private void queueBacklog() throws SQLException {
        missing.queueCandidates(queue);
        // The tables were scanned at different times. Adding what the slot holds leaves no hole in the commit order.
        held.queueNext(stream, queue);
        keepsPosition = held.exceedsQueue(queue, true);
        held.rows().addToEvidence(keepsPosition);
        Selected backlog = missing.select(queue);
        backlog.holds().apply(connection);
        duplicates = backlog.duplicates();
        long selected = queue.size();
        if (queue.load().size() + queue.size() != selected) {
            throw new SQLException(
                    "another session updated or deleted rows that were selected for the replay. Pause that job.");
        }
    }

    private void catchUp() throws SQLException {
        long previous = Long.MAX_VALUE;
        int slower = 0;
        for (int round = 0; round < MAX_ROUNDS; round++) {
            long start = System.nanoTime();
            replayNewRows();
            long took = System.nanoTime() - start;
            if (took < SHORT_ROUND.toNanos() || (took > previous && ++slower == MAX_SLOWER_ROUNDS)) {
                return;
            }
            previous = took;
            progress.accept("Catching up with writers: " + Words.count(events, "event") + " so far.");
        }
    }

    private Lsn replayNewRows() throws SQLException {
        Lsn position = held.queueNext(stream, queue);
        queue.load();
        keepsPosition |= held.exceedsQueue(queue, false);
        if (keepsPosition) {
            // The slot keeps its position and delivers the new rows itself. Reinsert only those whose aggregate has a
            // replayed event, so that its newest event comes last.
            queue.removeIf("NOT EXISTS " + OF_AGGREGATE);
        }
        // All rounds share one commit, so a later recovery orders their rows by created_at.
        Sql.execute(
                connection,
                "UPDATE %2$s SET created_at = %1$s WHERE created_at < %1$s".formatted(OF_AGGREGATE, queue.table()));
        move();
        return position;
    }

    private void move() throws SQLException {
        long size = queue.size();
        queue.move(done -> progress.accept("Reinserted " + done + " of " + Words.count(size, "event") + "."));
        missing.noteReplayed(queue);
        events += size;
        Sql.execute(connection, RECORD_AGGREGATES.formatted(AGGREGATE, queue.table()));
        queue.clear();
    }

    private void lockFailed(int attempt) throws SQLException {
        if (attempt == LOCK_ATTEMPTS) {
            throw new SQLException(
                    "a long transaction holds a lock on the outbox. End it, or raise --max-write-pause.");
        }
        progress.accept("Waiting for a transaction that holds a lock on the outbox.");
        // Lets the queued writers through.
        Sql.execute(connection, "SELECT pg_sleep(1)");
    }
}
