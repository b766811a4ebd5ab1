package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.operations.internal.selection.MissingEvents;
import io.outboxcdc.operations.internal.selection.Selected;
import io.outboxcdc.operations.internal.selection.Selection;
import io.outboxcdc.operations.internal.selection.SelectionScope;
import io.outboxcdc.operations.replay.OtherSlots;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.RowOrigins;
import io.outboxcdc.operations.replay.SideEffects;
import io.outboxcdc.operations.replay.WalEstimate;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.verify.CannotVerifyException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replays outbox events in their order through a slot that no connector is reading. The login needs REPLICATION and the privileges
 * of the tables' owner. Not thread-safe.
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

    private final Connection connection;
    private final String slot;
    private final long oldestOpen;
    private final List<MappedTable> tables;
    private final OutboxTables outbox;
    private final Duration maxWritePause;
    private Optional<MissingEvents> compared = Optional.empty();

    /**
     * Uses a connection in auto-commit mode.
     *
     * @param oldestOpen the oldest transaction that was open when the old slot was read; its events and later ones are always selected
     */
    public SlotReplay(Connection connection, String slot, long oldestOpen, OutboxTables tables, Duration maxWritePause)
            throws SQLException {
        this.connection = connection;
        this.slot = slot;
        this.oldestOpen = oldestOpen;
        this.tables = tables.selected(connection);
        this.outbox = tables;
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

    /** Replays only what a comparison with Kafka has selected, whose scope then replaces the time that other methods take. */
    public void limitTo(MissingEvents missing) {
        compared = Optional.of(missing);
    }

    /** Finds out what {@link #perform} would replay, fails if it could not, and changes nothing. */
    public Rehearsal rehearse(Instant since) throws SQLException {
        return rehearse(since, false);
    }

    Rehearsal rehearse(Instant since, boolean keepsSlot) throws SQLException {
        SlotChange.refuse(slot, RecoveryRisks.unavailableStandbys(connection, slot));
        connection.setAutoCommit(false);
        try {
            ReplayQueue queue = new ReplayQueue(connection, tables).withoutSaving();
            Selected selected = missing(since).selectCurrent(queue);
            WalEstimate own = WalEstimate.of(connection, queue.table());
            WalEstimate wal = keepsSlot ? own.through(connection, slot) : own;
            SideEffects effects = SideEffects.read(connection, tables);
            List<ReplayQueue.Refusal> refused = List.of();
            // A trial of triggers writes as much WAL as the replay.
            if (wal.refusal().isEmpty()) {
                refused = queue.load(Optional.empty());
                effects.rehearse(connection, queue, maxWritePause);
            }
            List<String> otherSlots = OtherSlots.read(connection, tables, List.of(slot));
            return Rehearsal.of(selected, Optional.of(new Rehearsal.Reinsertion(refused, effects, otherSlots, wal)));
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /**
     * Replays the events in one transaction, then advances the slot past their originals. The caller registers the slot afterwards;
     * until then the replay counts as pending, and repeating it duplicates nothing.
     */
    public Result perform(Instant since, String publication, DatabaseAddress address, Consumer<String> progress)
            throws SQLException {
        try {
            return replayAndAdvance(since, publication, address, progress);
        } catch (SQLException e) {
            throw explainLostSlot(e, address);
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

    private Result replayAndAdvance(
            Instant since, String publication, DatabaseAddress address, Consumer<String> progress) throws SQLException {
        Duration timeout = Duration.ofMillis(connection.getNetworkTimeout());
        try {
            addNewRows();
            // Pruning would read the whole outbox once more while delivery is down.
            RowOrigins.prepare(connection, outbox, compared.isEmpty(), progress);
            savePositions(since);
        } finally {
            Sql.endTransaction(connection);
        }
        Result result;
        try (Connection control = RecoverySession.open(address, CONTROL_TIMEOUT);
                SlotStream stream = SlotStream.open(
                        address, control, slot, publication, !outbox.pipeline().usesOutboxConnector())) {
            // Disable the timeout, because a large backlog can take arbitrarily long. The watchdog of WritePause
            // detects a hung server.
            RecoverySession.setTimeout(connection, Duration.ZERO);
            connection.setAutoCommit(false);
            result = replay(since, control, stream, progress);
        } finally {
            Sql.endTransaction(connection);
        }
        RecoverySession.setTimeout(connection, timeout);
        if (result.advancedTo().isPresent()) {
            progress.accept("Advancing the slot to the replay.");
            Sql.execute(
                    connection,
                    "DO "
                            + Sql.literal(ADVANCE.formatted(
                                    Sql.literal(slot),
                                    Sql.literal(result.advancedTo().get().toString()))));
        }
        return result;
    }

    /**
     * Adds the rows that were committed since the plan. The slot has already changed, so every failure must report an incomplete
     * recovery.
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

    /** Records the rows' original positions, so that a replay that is rolled back leaves their order intact. */
    private void savePositions(Instant since) throws SQLException {
        for (MappedTable table : tables) {
            if (RowOrder.needsCommandNumbers(connection, table)) {
                ReplayQueue queue = new ReplayQueue(connection, tables);
                missing(since).selectCurrent(queue);
                queue.savePositions();
                connection.commit();
                return;
            }
        }
    }

    private Result replay(Instant since, Connection control, SlotStream stream, Consumer<String> progress)
            throws SQLException {
        List<String> referenced = SideEffects.read(connection, tables).referencedTables();
        // Lock in the same order as a writer, which locks its aggregate first, to avoid a deadlock.
        List<String> locks = Stream.concat(
                        referenced.stream().map(table -> "LOCK TABLE " + table + " IN EXCLUSIVE MODE"),
                        tables.stream().map(table -> "LOCK TABLE " + table.id().sql() + " IN SHARE ROW EXCLUSIVE MODE"))
                .toList();
        WritePause pause = WritePause.watch(connection, control, stream, locks, maxWritePause);
        try (pause) {
            // Serialize the replays of different shards, which would otherwise deadlock on the table lock.
            AdvisoryLock.SLOT_REPLAY.acquireForTransaction(connection);
            MissingEvents missing = missing(since);
            Result result = new ReplayTransaction(
                            connection, missing, new SlotContents(missing), stream, pause, progress)
                    .run(!referenced.isEmpty());
            stream.abort();
            connection.commit();
            return result;
        } catch (SQLException e) {
            throw pause.explain(e);
        }
    }

    MissingEvents missing(Instant since) throws SQLException {
        return compared.isPresent()
                ? compared.get()
                : Selection.withoutKafka(
                        new SelectionScope(connection, slot, outbox, tables, Optional.of(since), oldestOpen));
    }
}
