package io.outboxcdc.router.internal.connector.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.postgresql.core.BaseConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Publishes the rest of a <em>recovery list</em>, the outbox rows that a recovery found missing from Kafka, before a stream reads
 * the slot. The offset records the position in the list. Once Kafka has committed the last position, this class ends the list in
 * the database. The task's thread calls it, except that the thread that confirms the slot calls {@link #committed}.
 *
 * <p>A thread of its own reads one batch ahead of the task, and holds no transaction or lock between batches.
 */
public final class ListPublisher implements AutoCloseable {

    private static final String OUTDATED =
            "follows a recovery list that is gone, or no longer fits the captured tables";

    private static final Logger LOG = LoggerFactory.getLogger(ListPublisher.class);
    private static final String UNDEFINED_COLUMN = "42703";

    /** As for {@code temp_file_limit}, which the message names. Unlike a shortage of resources, it is not transient. */
    private static final String LIMIT_EXCEEDED = "53400";

    private static final long MAX_BATCH_BYTES = 4 << 20;

    /** The task notices a stop or a pause after this long. */
    private static final long MAX_WAIT_MILLIS = 250;

    private record Batch(ListPosition start, List<StoredList.Row> rows) {
        long gone() {
            return rows.stream().filter(StoredList.Row::isGone).count();
        }

        ListPosition end() {
            return start.after(rows.size(), gone());
        }
    }

    private final StreamSettings settings;
    private final StoredList list;
    private final ListedChanges changes;
    private final StoredList.BatchSize size;
    private final long maxBytes;
    private final Session reader;
    private final ExecutorService executor;
    private Future<Batch> next;
    private volatile ListPosition position;
    private volatile boolean endedInDatabase;

    private ListPublisher(
            StreamSettings settings, Configuration limits, StoredList list, ListedChanges changes, ListPosition start)
            throws SQLException {
        this.settings = settings;
        this.list = list;
        this.changes = changes;
        position = start;
        size = new StoredList.BatchSize(limits.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE));
        long queueBytes = limits.getLong(CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES);
        maxBytes = queueBytes > 0 ? Math.min(queueBytes, MAX_BATCH_BYTES) : MAX_BATCH_BYTES;
        reader = StoredList.connect(settings);
        executor = Executors.newSingleThreadExecutor(new DaemonThreads("outbox-list-" + settings.slot()));
        next = executor.submit(() -> read(start));
    }

    /**
     * Empty if the stored offset leaves nothing to publish. Call it before Debezium's reader starts. {@code limits} has
     * the user's limits for a batch, which Debezium's settings lack.
     */
    public static Optional<ListPublisher> start(
            StreamSettings settings,
            Configuration limits,
            PostgresConnectorConfig config,
            Map<String, String> partition,
            ContinuityGuard.Start start) {
        ListPosition position = ListPosition.of(start.stored()).orElse(null);
        if (position == null) {
            return Optional.empty();
        }
        try (Session session = StoredList.connect(settings)) {
            Optional<StoredList> list = StoredList.find(session, position);
            if (position.isFinished()) {
                // The previous task may have stopped between Kafka's commit and the database's.
                if (list.isPresent() && !list.get().outboxes(session).isEmpty()) {
                    list.get().end(session);
                }
                return Optional.empty();
            }
            List<ListedTable> tables = list.isPresent() ? tables(list.get().outboxes(session), config) : List.of();
            if (tables.isEmpty()) {
                throw ContinuityGuard.gap(settings, OUTDATED);
            }
            LOG.info(
                    "Publishing the recovery list of slot {}: {} of {} events are done",
                    settings.slot(),
                    position.published(),
                    position.events());
            ListedChanges changes = new ListedChanges(tables, config, partition, start);
            return Optional.of(new ListPublisher(settings, limits, list.get(), changes, position));
        } catch (SQLException e) {
            throw failure(settings, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("Interrupted while opening the recovery list.", e);
        }
    }

    /** Whether the stream must wait, because listed events remain. */
    public boolean hasMore() {
        return !position().isFinished();
    }

    /** The next batch, or nothing if it is not ready. */
    public List<SourceRecord> poll() throws InterruptedException {
        try {
            Batch batch = next.get(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            // The server reads the next batch while this one is converted.
            ListPosition end = batch.end();
            Future<Batch> following = end.isFinished() ? next : executor.submit(() -> read(end));
            List<SourceRecord> records = convert(batch);
            next = following;
            position = end;
            if (!hasMore()) {
                close();
            }
            return records;
        } catch (TimeoutException e) {
            return List.of();
        } catch (SQLException e) {
            throw failure(settings, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException cause) {
                throw failure(settings, cause);
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new ConnectException("Cannot read a listed row.", e.getCause());
        }
    }

    /** Ends the list in the database once Kafka has committed all of it. Call it before the offset is confirmed to the slot. */
    public void committed(Map<String, ?> offset) {
        // With at-least-once, the offset can be from an earlier stream, whose part of the list this one still repeats.
        boolean allCommitted = !hasMore() && ListPosition.of(offset).equals(Optional.of(position()));
        if (allCommitted && !endedInDatabase) {
            try (Session session = StoredList.connect(settings)) {
                list.end(session);
            } catch (SQLException e) {
                throw new ConnectException("Cannot record that the recovery list is published.", e);
            }
            endedInDatabase = true;
            LOG.info("Published the recovery list of slot {}", settings.slot());
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        // An orderly close would wait for a running query.
        Utils.closeQuietly(() -> reader.jdbc().abort(Runnable::run), "connection for the recovery list");
    }

    /** The position after the last row that was polled. Thread-safe. */
    public ListPosition position() {
        return position;
    }

    private Batch read(ListPosition start) throws SQLException {
        long begin = System.nanoTime();
        List<StoredList.Row> rows = list.rowsAfter(reader, start.published(), size.rows(), maxBytes);
        size.took(Duration.ofNanos(System.nanoTime() - begin));
        if (rows.isEmpty()) {
            throw ContinuityGuard.gap(settings, OUTDATED);
        }
        Batch batch = new Batch(start, rows);
        long gone = batch.gone();
        if (gone > 0) {
            // A row may only have got another key or partition, where the next recovery finds it.
            ContinuityGuard.markReplayPending(reader, settings);
            LOG.warn(
                    "LISTED_ROWS_GONE: {} rows were deleted or moved after the recovery listed them. Run: {}",
                    gone,
                    ShellCommand.outboxctl("slot recover", settings.connector()));
        }
        return batch;
    }

    private List<SourceRecord> convert(Batch batch) throws SQLException {
        BaseConnection connection = reader.jdbc().unwrap(BaseConnection.class);
        List<SourceRecord> records = new ArrayList<>(batch.rows().size());
        ListPosition reached = batch.start();
        for (StoredList.Row row : batch.rows()) {
            reached = reached.after(1, row.isGone() ? 1 : 0);
            if (!row.isGone()) {
                records.add(changes.of(row, reached, connection));
            }
        }
        return records;
    }

    /** The tables of the list's outboxes. Empty unless the connector captures them all. */
    private static List<ListedTable> tables(JsonNode outboxes, PostgresConnectorConfig config)
            throws SQLException, InterruptedException {
        List<ListedTable> tables = new ArrayList<>();
        for (JsonNode outbox : outboxes) {
            ListedTable.of(outbox, config).ifPresent(tables::add);
        }
        return tables.size() == outboxes.size() ? tables : List.of();
    }

    private static RuntimeException failure(StreamSettings settings, SQLException error) {
        if (StreamErrors.isOutage(error) && !LIMIT_EXCEEDED.equals(error.getSQLState())) {
            return new RetriableException("Cannot read the recovery list.", error);
        }
        // A list that names a dropped column is only outdated. Report a gap, so that the next recovery lists the rows
        // again. After an unreadable list, it reinserts them instead.
        TaskCode code = UNDEFINED_COLUMN.equals(error.getSQLState()) ? TaskCode.OFFSET_GAP : TaskCode.LIST_UNREADABLE;
        return new ConnectException(code.message("Cannot read the recovery list of slot " + settings.slot() + ": "
                + StreamErrors.describe(error) + ". Fix that and restart the task, or run: "
                + ShellCommand.outboxctl("slot recover", settings.connector())));
    }
}
