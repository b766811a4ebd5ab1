package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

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
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/** Stores an audit's first checkpoint. */
record AuditStart(AuditStore store, AuditScope scope, TopicLog log) {

    /**
     * The first transaction after the creation of the checkpoints' table. Unlike its row in {@code pg_class}, its type is rarely
     * rewritten. If it has checkpoints, a logical restore has copied them, and may have loaded the rows in that same transaction.
     */
    private static final String AFTER_CREATION = """
            SELECT CASE WHEN age(xmin) BETWEEN 0 AND %d THEN %s + (NOT EXISTS (SELECT FROM %%s WHERE xmin <> written_xid))::int
                ELSE pg_snapshot_xmax(pg_current_snapshot())::text::bigint - %1$d END
            FROM pg_type WHERE typrelid = ?::regclass""".formatted(Transactions.MAX_AGE, Transactions.full("xmin"));

    /** Twice the 200 bytes that a comparison sorts for each event. Without statistics, twice the table's size. */
    private static final String SORT_BYTES = """
            SELECT sum(pg_relation_size(oid)
                * CASE WHEN reltuples > 0 AND relpages > 0 THEN least(2, 400 * reltuples / relpages / 8192) ELSE 2 END)::bigint
            FROM pg_class WHERE oid = ?::regclass OR oid IN (SELECT relid FROM pg_partition_tree(?::regclass))""";

    private static final String OLDEST_ROW =
            "SELECT greatest(least(min(created), now()), 'epoch') FROM (%s) AS event (created) HAVING count(*) > 0";

    private static final String SOME_TYPES =
            "SELECT DISTINCT type FROM (SELECT %s AS type, xmin, %s FROM %s LIMIT 1000) AS event";

    /**
     * Where the comparison begins.
     *
     * @param oldestRow empty if no row of that transaction or a later one was visible. An open transaction may still add some
     */
    record Beginning(long xid, Optional<Instant> oldestRow) {
        static final Beginning NOW = new Beginning(Long.MAX_VALUE, Optional.empty());
    }

    private record Sample(Set<String> destinations, Beginning beginning) {}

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
                sample.beginning(),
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
     * A position before the existing rows that our retention will delete, so that the first window compares them. Rows that
     * precede the audit's tables can precede the slot too, and so were never meant to be in Kafka. Retention takes all earlier rows
     * for compared, so a restart, or a lack of space for sorting, skips rows only if no outbox requires an audit.
     */
    private Beginning beforeRetainedRows() throws SQLException {
        Connection connection = store.connection();
        boolean required = false;
        long sortBytes = 0;
        for (TableName outbox : scope.ids()) {
            StoredTable upkeep = OutboxStore.probe(connection, outbox, UPKEEP);
            if (!upkeep.exists()) {
                return Beginning.NOW;
            }
            required |= requiresAudit(upkeep);
            sortBytes += Sql.number(connection, SORT_BYTES, outbox.sql(), outbox.sql());
        }
        File folder = new File(System.getProperty("java.io.tmpdir"));
        boolean fits = sortBytes <= folder.getUsableSpace();
        if (!required && (store.hasBegun() || !fits)) {
            return Beginning.NOW;
        }
        if (!fits) {
            throw new CannotAuditException("comparing the existing rows needs " + Math.ceilDiv(sortBytes, 1 << 20)
                    + " MB free in java.io.tmpdir (" + folder
                    + "); provide that, or set require_audit to false to skip them");
        }
        String marks = store.table(AUDIT_MARK);
        long xid = Sql.number(connection, AFTER_CREATION.formatted(marks), marks);
        String times = scope.tables().stream()
                .map(table -> "SELECT " + table.time().orElse("now()") + " FROM " + table.name() + " WHERE "
                        + Transactions.since("xmin", xid))
                .collect(Collectors.joining(" UNION ALL "));
        Optional<Instant> oldest = Sql.first(
                connection,
                OLDEST_ROW.formatted(times),
                row -> row.getObject(1, OffsetDateTime.class).toInstant());
        return new Beginning(xid, oldest);
    }

    private boolean requiresAudit(StoredTable upkeep) throws SQLException {
        String optedOut = "EXISTS (SELECT FROM " + upkeep.sql() + " WHERE NOT require_audit)";
        return upkeep.has("require_audit") && !(upkeep.isReadable() && Sql.isTrue(store.connection(), optedOut));
    }
}
