package io.outboxcdc.router.internal.connector.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Publishes the rest of a <em>recovery list</em>, the outbox rows that a recovery found missing from Kafka, before a stream reads
 * the slot. The offset records the position in the list. Once Kafka has committed the last position, this class ends the list in
 * the database. The task's thread calls it, except that the thread that confirms the slot calls {@link #committed}.
 */
public final class ListPublisher implements AutoCloseable {

    static final String OUTDATED = "follows a recovery list that is gone, or no longer fits the captured tables";

    private static final Logger LOG = LoggerFactory.getLogger(ListPublisher.class);
    private static final String UNDEFINED_COLUMN = "42703";

    /** As for {@code temp_file_limit}, which the message names. Unlike a shortage of resources, it is not transient. */
    private static final String LIMIT_EXCEEDED = "53400";

    private final StreamSettings settings;
    private final StoredList list;
    private final ListReader reader;
    private volatile boolean endedInDatabase;

    private ListPublisher(StreamSettings settings, StoredList list, ListReader reader) {
        this.settings = settings;
        this.list = list;
        this.reader = reader;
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
            ListReader reader = new ListReader(
                    settings, limits, list.get(), new ListedChanges(tables, config, partition, start), position);
            return Optional.of(new ListPublisher(settings, list.get(), reader));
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

    public List<SourceRecord> poll() throws InterruptedException {
        try {
            List<SourceRecord> records = reader.poll();
            if (!hasMore()) {
                close();
            }
            return records;
        } catch (SQLException e) {
            throw failure(settings, e);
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
        reader.close();
    }

    /** The position after the last row that was polled. Thread-safe. */
    public ListPosition position() {
        return reader.position();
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
