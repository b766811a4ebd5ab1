package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.recovery.selection.Selection;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.operations.replay.OtherSlots;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.RowOrigins;
import io.outboxcdc.operations.replay.SideEffects;
import io.outboxcdc.operations.replay.WalEstimate;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replays events by reinsertion, through a slot that no connector is reading. It deletes their rows and inserts them again in order,
 * and then advances the slot past the originals. The login needs REPLICATION and the privileges of the tables' owner.
 *
 * <p>One thread calls it, with the connection in auto-commit mode. Only the database and the connection's settings change.
 */
public final class SlotReplay {
    private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofSeconds(5);

    private static final String OVER_LIMIT =
            "SELECT count(*) > 0 FROM pg_replication_slots WHERE slot_name = ? AND wal_status IN ('unreserved', 'lost')";

    /** Advances the slot once it is inactive. The server takes a moment to notice that the stream has ended. */
    private static final String ADVANCE = """
            BEGIN
                WHILE (SELECT active FROM pg_replication_slots WHERE slot_name = %1$s)
                        AND clock_timestamp() < statement_timestamp() + interval '30 seconds' LOOP
                    PERFORM pg_sleep(0.02);
                END LOOP;
                PERFORM pg_replication_slot_advance(%1$s, %2$s);
            END""";

    private final SelectionScope scope;
    private final Optional<MissingEvents> compared;
    private final Connection connection;
    private final String slot;
    private final List<MappedTable> tables;
    private final Duration maxWritePause;

    /** {@code compared} has the events that Kafka lacks. If Kafka was not read, every row in the scope counts as missing. */
    public SlotReplay(SelectionScope scope, Optional<MissingEvents> compared, Duration maxWritePause)
            throws SQLException {
        this.scope = scope;
        this.compared = compared;
        this.connection = scope.connection();
        this.slot = scope.slot();
        this.tables = scope.outbox().selected(connection);
        this.maxWritePause = maxWritePause;
        RecoverySession.configure(connection);
    }

    /**
     * What was replayed.
     *
     * @param advancedTo empty if the slot kept its position, because it holds changes that the tables lack
     */
    public record Result(long events, long duplicates, Optional<Lsn> advancedTo) {

        public String summary() {
            return "Replayed " + Words.count(events, "event") + "."
                    + (advancedTo().isPresent()
                            ? ""
                            : " The slot holds changes that the outbox lacks, so it keeps its position and delivers its contents before the replayed events.");
        }
    }

    /** Finds out what {@link #perform} would replay through a new slot, fails if it could not, and changes nothing. */
    public Rehearsal rehearse() throws SQLException {
        return rehearse(false);
    }

    /** With {@code keepsSlot}, the WAL that the current slot already retains counts towards the WAL limit. */
    Rehearsal rehearse(boolean keepsSlot) throws SQLException {
        SlotChange.refuse(slot, RecoveryRisks.unavailableStandbys(connection, slot));
        return SqlTransactions.rolledBack(connection, () -> {
            ReplayQueue queue = ReplayQueue.withoutSaving(connection, tables);
            Selected selected = missing().selectCurrent(queue);
            WalEstimate own = WalEstimate.of(connection, queue.table());
            WalEstimate wal = keepsSlot ? own.through(connection, slot) : own;
            SideEffects effects = SideEffects.read(connection, tables);
            List<ReplayQueue.Refusal> refused = List.of();
            // A trial of triggers writes as much WAL as the replay.
            if (wal.refusal().isEmpty()) {
                refused = queue.load();
                effects.rehearse(connection, queue, maxWritePause);
            }
            List<String> otherSlots = OtherSlots.read(connection, tables, List.of(slot));
            return Rehearsal.of(
                    scope, selected, Optional.of(new Rehearsal.Reinsertion(refused, effects, otherSlots, wal)));
        });
    }

    /**
     * Replays the events in one transaction, then advances the slot past their originals. The caller registers the slot afterwards;
     * until then the replay counts as pending, and repeating it duplicates nothing.
     */
    public Result perform(String publication, DatabaseAddress address, Consumer<String> progress) throws SQLException {
        try {
            prepare(progress);
            Result result = reinsert(publication, address, progress);
            if (result.advancedTo().isPresent()) {
                progress.accept("Advancing the slot to the replay.");
                String position = result.advancedTo().get().toString();
                Sql.execute(
                        connection, "DO " + Sql.literal(ADVANCE.formatted(Sql.literal(slot), Sql.literal(position))));
            }
            return result;
        } catch (SQLException e) {
            throw explainLostSlot(e, address);
        }
    }

    /** Completes the selection, and commits the original positions of rows whose order a rolled-back replay would destroy. */
    private void prepare(Consumer<String> progress) throws SQLException {
        // Pruning the positions of deleted rows would read the whole outbox a second time while delivery is down.
        boolean prune = compared.isEmpty();
        try {
            addNewRows();
            // This turns auto-commit off.
            RowOrigins.prepare(connection, scope.outbox(), prune, progress);
            if (RowOrder.needsCommandNumbers(connection, tables)) {
                ReplayQueue queue = new ReplayQueue(connection, tables);
                missing().selectCurrent(queue);
                queue.savePositions();
                connection.commit();
            }
        } finally {
            SqlTransactions.end(connection);
        }
    }

    /**
     * Adds the rows that were committed since the comparison. The slot has already changed, so every failure becomes an
     * SQLException, which the caller reports as an incomplete recovery.
     */
    private void addNewRows() throws SQLException {
        try {
            if (compared.isPresent()) {
                compared.get().addNewRows();
            }
        } catch (CannotVerifyException e) {
            throw new SQLException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        }
    }

    /** Runs the replay's transaction. After a failure, the connection can be left without a network timeout. */
    private Result reinsert(String publication, DatabaseAddress address, Consumer<String> progress)
            throws SQLException {
        Duration timeout = Duration.ofMillis(connection.getNetworkTimeout());
        Result result;
        try (Connection control = RecoverySession.open(address, CONTROL_TIMEOUT);
                SlotStream stream = SlotStream.open(address, control, slot, publication)) {
            // A large backlog can take arbitrarily long. The watchdog thread of WritePause detects a hung server.
            RecoverySession.setTimeout(connection, Duration.ZERO);
            SqlTransactions.begin(connection);
            result = reinsertAndCommit(control, stream, progress);
        } finally {
            SqlTransactions.end(connection);
        }
        RecoverySession.setTimeout(connection, timeout);
        return result;
    }

    private Result reinsertAndCommit(Connection control, SlotStream stream, Consumer<String> progress)
            throws SQLException {
        List<String> referenced = SideEffects.read(connection, tables).referencedTables();
        // Lock in the same order as a writer, which locks its aggregate first, to avoid a deadlock.
        List<String> locks = Stream.concat(
                        referenced.stream().map(table -> "LOCK TABLE " + table + " IN EXCLUSIVE MODE"),
                        tables.stream().map(table -> "LOCK TABLE " + table.id().sql() + " IN SHARE ROW EXCLUSIVE MODE"))
                .toList();
        WritePause pause = WritePause.watch(connection, control, stream, locks, maxWritePause);
        try (pause) {
            // Serialize the shards' replays, which would deadlock on the table locks that run() takes through pause.
            AdvisoryLock.SLOT_REPLAY.acquireForTransaction(connection);
            // Foreign keys lock the referenced rows, so reinserting beside writers could deadlock with them.
            boolean lockFirst = !referenced.isEmpty();
            Result result = new ReplayTransaction(missing(), stream, pause, progress).run(lockFirst);
            // Close the stream before the commit, or the server would start to send it the whole replay.
            stream.abort();
            connection.commit();
            return result;
        } catch (SQLException e) {
            throw pause.explain(e);
        }
    }

    /**
     * Explains a failure that the WAL limit caused. The server only closes the stream, and an unchanged rerun would fail in the
     * same way.
     */
    private SQLException explainLostSlot(SQLException failure, DatabaseAddress address) {
        try (Connection control = RecoverySession.open(address, DIAGNOSIS_TIMEOUT)) {
            if (Sql.isTrue(control, OVER_LIMIT, slot)) {
                return new SQLException(
                        "the WAL written during the replay exceeded max_slot_wal_keep_size. Make room on the WAL disk,"
                                + " and raise that limit until the connector has caught up.",
                        failure);
            }
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** The events to replay. Without a comparison, each call starts a new selection. */
    MissingEvents missing() throws SQLException {
        return compared.isPresent() ? compared.get() : Selection.withoutKafka(scope);
    }
}
