package io.outboxcdc.router.internal.connector.recovery;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.postgresql.core.BaseConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads a list one batch ahead of the task, on a thread of its own. It holds no transaction or lock between batches. */
final class ListReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ListReader.class);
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
    private final BatchSize size;
    private final long maxBytes;
    private final Session session;
    private final ExecutorService executor;
    private Future<Batch> next;
    private volatile ListPosition position;

    ListReader(
            StreamSettings settings, Configuration limits, StoredList list, ListedChanges changes, ListPosition start)
            throws SQLException {
        this.settings = settings;
        this.list = list;
        this.changes = changes;
        position = start;
        size = new BatchSize(limits.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE));
        long queueBytes = limits.getLong(CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES);
        maxBytes = queueBytes > 0 ? Math.min(queueBytes, MAX_BATCH_BYTES) : MAX_BATCH_BYTES;
        session = StoredList.connect(settings);
        executor = Executors.newSingleThreadExecutor(new DaemonThreads("outbox-list-" + settings.slot()));
        next = executor.submit(() -> read(start));
    }

    /** The position after the last batch that {@link #poll} has returned. */
    ListPosition position() {
        return position;
    }

    /** The next batch, or nothing if it is not ready. */
    List<SourceRecord> poll() throws SQLException, InterruptedException {
        Batch batch;
        try {
            batch = next.get(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return List.of();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new ConnectException("Cannot read a listed row.", e.getCause());
        }
        // The server reads the next batch while this one is converted.
        ListPosition end = batch.end();
        Future<Batch> following = end.isFinished() ? next : executor.submit(() -> read(end));
        List<SourceRecord> records = convert(batch);
        next = following;
        position = end;
        return records;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        // An orderly close would wait for a running query.
        Utils.closeQuietly(() -> session.jdbc().abort(Runnable::run), "connection for the recovery list");
    }

    private Batch read(ListPosition start) throws SQLException {
        long begin = System.nanoTime();
        List<StoredList.Row> rows = list.rowsAfter(session, start.published(), size.rows(), maxBytes);
        size.took(Duration.ofNanos(System.nanoTime() - begin));
        if (rows.isEmpty()) {
            throw ContinuityGuard.gap(settings, ListPublisher.OUTDATED);
        }
        Batch batch = new Batch(start, rows);
        long gone = batch.gone();
        if (gone > 0) {
            // A row may only have got another key or partition, where the next recovery finds it.
            ContinuityGuard.markReplayPending(session, settings);
            LOG.warn(
                    "LISTED_ROWS_GONE: {} rows were deleted or moved after the recovery listed them. Run: {}",
                    gone,
                    ShellCommand.outboxctl("slot recover", settings.connector()));
        }
        return batch;
    }

    private List<SourceRecord> convert(Batch batch) throws SQLException {
        BaseConnection connection = session.jdbc().unwrap(BaseConnection.class);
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
}
