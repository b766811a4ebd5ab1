package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Commit;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Counts the events that an operation would skip, by decoding the slot without advancing it. */
public record LossEstimator(Connection connection, DatabaseAddress address, String name) {
    private static final int MAX_CHANGES = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** For clock adjustments. */
    private static final Duration MARGIN = Duration.ofSeconds(10);

    /** The SQLSTATEs of permanent errors: a missing publication, text that cannot be converted, and a missing WAL file. */
    private static final Set<String> PERMANENT = Set.of("42704", "22021", "22P05", "58P01");

    private static final String CONNECTION_EXCEPTION = "08";

    /** The loss when a slot is recreated without a replay. */
    private static final Loss DURING_RECREATION =
            new Loss(0, Optional.empty(), "commits during the recreation are skipped");

    /**
     * The loss when an earlier replay is still pending. The slot does not contain those events, and any replay would release
     * their rows to retention.
     */
    private static final Loss REPLAY_PENDING =
            new Loss(0, Optional.empty(), "a replay is pending from an earlier failure");

    public Loss of(SlotContext context, SlotOperation operation) throws SQLException {
        if (operation instanceof SlotOperation.Recreate recreate) {
            Loss undelivered = context.slot().isPresent() && context.server().replayPending()
                    ? REPLAY_PENDING
                    : undelivered(context, operation);
            return recreate.replaySince()
                    .map(undelivered::withReplaySince)
                    .orElse(undelivered.isNone() ? DURING_RECREATION : undelivered);
        }
        return undelivered(context, operation);
    }

    /**
     * Counts the transactions before an offset that were committed after it was stored, as happens after a restore or when the offset
     * was moved forward.
     */
    public long lateCommits(SlotContext context, String publication, Lsn offset, Instant stored) throws SQLException {
        Tally tally = new Tally(offset, "", commit -> commit.time().isAfter(stored.plus(MARGIN)));
        return read(context, publication, Duration.ofSeconds(20), tally).transactions;
    }

    /** Whether decoding the first changes of an idle slot fails in a way that no retry can fix. */
    public boolean isUndecodable(SlotContext context) throws SQLException {
        try {
            read(
                    context,
                    context.publication().orElseThrow(),
                    TIMEOUT,
                    new Tally(context.server().end(), "", _ -> false));
            return false;
        } catch (SQLTimeoutException e) {
            return false;
        } catch (SQLException e) {
            if (PERMANENT.contains(String.valueOf(e.getSQLState()))) {
                return true;
            }
            throw e;
        }
    }

    private Loss undelivered(SlotContext context, SlotOperation operation) throws SQLException {
        if (context.slot().isEmpty()) {
            return new Loss(0, Optional.empty(), "the slot is missing");
        }
        ReplicationSlot slot = context.slot().get();
        Lsn end = operation instanceof SlotOperation.Advance advance
                ? advance.to()
                : context.server().end();
        Lsn confirmed = slot.confirmed().orElse(end);
        Lsn from =
                context.delivered().filter(offset -> offset.isAfter(confirmed)).orElse(confirmed);
        if (slot.lost()) {
            return new Loss(
                    end.bytesSince(from),
                    operation instanceof SlotOperation.Drop ? Loss.NONE.count() : Optional.empty(),
                    "the server has removed the WAL");
        }
        if (!end.isAfter(confirmed)) {
            return Loss.NONE;
        }
        long bytes = end.isAfter(from) ? end.bytesSince(from) : 0;
        if (slot.activePid().isPresent()
                || !slot.logical()
                || context.publication().isEmpty()) {
            String why = slot.activePid().isPresent() ? "the slot is in use" : "its publication is not known";
            return new Loss(bytes, Optional.empty(), why);
        }
        return count(context, from, end, bytes, context.publication().get());
    }

    private Loss count(SlotContext context, Lsn from, Lsn end, long bytes, String publication) throws SQLException {
        String prefix = context.connector()
                .flatMap(reader -> reader.pipeline().routers().stream()
                        .flatMap(router -> router.messagePrefix().stream())
                        .findFirst())
                .orElse("");
        Optional<Instant> stored =
                context.connector().flatMap(ConnectorFacts::knownOffset).flatMap(ConnectorOffset::time);
        // After a restore, a transaction before the offset can have committed after the offset was stored.
        Tally tally = new Tally(
                end,
                prefix,
                commit -> commit.end().isAfter(from)
                        || stored.filter(time -> commit.time().isAfter(time.plus(MARGIN)))
                                .isPresent());
        try {
            read(context, publication, TIMEOUT, tally);
            return new Loss(bytes, Optional.of(new Loss.Count(tally.events, tally.changes >= MAX_CHANGES)), "");
        } catch (SQLException e) {
            return new Loss(bytes, Optional.empty(), whyUncounted(e));
        }
    }

    private Tally read(SlotContext context, String publication, Duration limit, Tally tally) throws SQLException {
        Lsn flushed = context.server().end();
        try (SlotStream stream = SlotStream.open(address, connection, name, publication)) {
            stream.readTo(tally.end.isAfter(flushed) ? flushed : tally.end, limit, tally);
        }
        return tally;
    }

    /** An undecodable slot, as after recreating a publication before PostgreSQL 18, must not prevent the operation. */
    private static String whyUncounted(SQLException failure) throws SQLException {
        String state = String.valueOf(failure.getSQLState());
        if (state.startsWith(CONNECTION_EXCEPTION) || SqlErrors.lacksPrivilege(failure)) {
            throw failure;
        }
        return failure instanceof SQLTimeoutException
                ? SqlErrors.firstLine(failure)
                : "the server cannot decode it: " + SqlErrors.firstLine(failure);
    }

    /** Counts the selected transactions that commit before a position, and their inserts and messages with the router's prefix. */
    private static final class Tally implements SlotStream.Listener {
        private final Lsn end;
        private final String prefix;
        private final Predicate<Commit> selected;
        private long uncommitted;
        private long changes;
        private long transactions;
        private long events;

        Tally(Lsn end, String prefix, Predicate<Commit> selected) {
            this.end = end;
            this.prefix = prefix;
            this.selected = selected;
        }

        @Override
        public void changed(SlotStream.Change change, long transaction) {
            changes++;
            if (change.kind() == Kind.INSERT
                    || (transaction != 0 && !prefix.isEmpty() && prefix.equals(change.text()))) {
                uncommitted++;
            }
        }

        @Override
        public boolean committed(Commit commit) {
            if (end.isAfter(commit.start()) && selected.test(commit)) {
                transactions++;
                events += uncommitted;
            }
            uncommitted = 0;
            return changes < MAX_CHANGES;
        }
    }
}
