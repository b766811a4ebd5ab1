package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.io.File;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;

/** Stores an audit's first checkpoint. */
record AuditStart(AuditStore store, AuditScope scope, TopicLog log) {

    /** The first transaction after a table's creation. Unlike its row in {@code pg_class}, its type is rarely rewritten. */
    private static final String AFTER_CREATION = """
            SELECT CASE WHEN age(xmin) BETWEEN 0 AND %d THEN %s + 1 ELSE pg_snapshot_xmax(pg_current_snapshot())::text::bigint - %1$d END
            FROM pg_type WHERE typrelid = ?::regclass""".formatted(Transactions.MAX_AGE, Transactions.full("xmin"));

    private static final String OLDEST_ROW =
            "SELECT greatest(least(min(created), now()), 'epoch') FROM (%s) AS event (created) HAVING count(*) > 0";

    private static final String SOME_TYPES =
            "SELECT DISTINCT type FROM (SELECT %s AS type, xmin, %s FROM %s LIMIT 1000) AS event";

    private record Sample(Set<String> destinations, Optional<Checkpoint> earlier) {}

    void run() throws SQLException, InterruptedException {
        EventTopics topics = EventTopics.of(scope.pipeline());
        if (topics.origin() == EventTopics.Origin.ROUTER
                && log.topics().stream().noneMatch(scope.pipeline()::writes)) {
            throw new OperationException("no topic of the connector is visible; check the brokers and their ACLs");
        }
        List<Range> ranges = log.ranges(topics, needed -> false);
        Sample sample = store.scan(() -> new Sample(someDestinations(topics), beforeRetainedRows()));
        // A login that may not read must fail now, or retention would wait for an audit that never advances.
        log.read(
                ranges.stream()
                        .filter(range -> Destination.matches(
                                sample.destinations(), range.partition().topic()))
                        .map(range -> range.from(range.end() - 1))
                        .toList(),
                batch -> {});
        store.begin(
                Checkpoints.routing(scope.pipeline(), scope.tables()),
                LogPositions.NONE.advance(ranges, Map.of()),
                sample.earlier(),
                scope.bytes(store.connection()) > 0);
    }

    /** The dead-letter topics, and those of a few rows. The query needs the same privileges as a comparison. */
    private Set<String> someDestinations(EventTopics topics) throws SQLException {
        Set<String> destinations = new HashSet<>(topics.deadLetters());
        for (MappedTable table : scope.tables()) {
            String columns = table.comparedColumns().stream()
                    .map(column -> TableName.quote(column) + " IS NULL")
                    .collect(Collectors.joining(", "));
            String query = SOME_TYPES.formatted(table.text(ColumnRole.AGGREGATE_TYPE), columns, table.name());
            for (String type : Sql.texts(store.connection(), query)) {
                scope.pipeline()
                        .chain()
                        .events(table.router(), type)
                        .ifPresent(destination -> destinations.addAll(destination.topics()));
            }
        }
        return destinations;
    }

    /**
     * A checkpoint before the existing rows that our retention will delete, so that the first window compares them. Rows that
     * precede the audit's tables can precede the slot too, and so were never meant to be in Kafka. Empty for a restart, which is how
     * an operator skips rows, and if the comparison could fill the disk on which it sorts.
     */
    private Optional<Checkpoint> beforeRetainedRows() throws SQLException {
        Connection connection = store.connection();
        long space = new File(System.getProperty("java.io.tmpdir")).getUsableSpace();
        if (store.hasBegun() || scope.bytes(connection) > space / 2) {
            return Optional.empty();
        }
        for (TableName outbox : scope.ids()) {
            if (!OutboxTables.hasMaintenance(connection, outbox)) {
                return Optional.empty();
            }
        }
        long xid = Sql.number(connection, AFTER_CREATION, store.table(AUDIT_MARK));
        String times = scope.tables().stream()
                .map(table -> "SELECT " + table.time().orElse("now()") + " FROM " + table.name() + " WHERE "
                        + Transactions.since("xmin", xid))
                .collect(Collectors.joining(" UNION ALL "));
        Optional<Instant> oldest = Sql.first(
                connection,
                OLDEST_ROW.formatted(times),
                row -> row.getObject(1, OffsetDateTime.class).toInstant());
        return oldest.map(time -> Checkpoint.first(xid, time));
    }
}
