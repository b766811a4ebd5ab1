package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.checkpoint.LogPositions;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.VerifyOptions;
import io.outboxcdc.operations.verify.WindowComparison;
import org.apache.kafka.common.KafkaException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * Audits one pipeline with all its shards. Each round compares a window of outbox rows with Kafka, once the slots have confirmed those
 * rows. The window ends at a {@link Mark}, the transaction id that the previous round recorded. Several monitors may audit one
 * pipeline. Not thread-safe.
 */
public final class Audit {

    /** Tables up to this size are scanned in full in every round. */
    public static final long SMALL_TABLE_BYTES = 32L << 20;

    private static final Map<String, String> SESSION = Map.of(
            "ApplicationName",
            "slot-monitor-audit",
            "socketTimeout",
            "1800",
            "tcpKeepAlive",
            "true",
            "prepareThreshold",
            "0");

    /** The end of the next window to compare. It is valid only while the stored checkpoints still equal {@code history}. */
    private record Pending(List<Checkpoint> history, Mark mark, boolean afterLoss) {}

    private final DatabaseAddress database;
    private final String name;
    private final long smallTableBytes;
    private Optional<Pending> pending = Optional.empty();

    public Audit(DatabaseAddress database, String slot, long smallTableBytes) {
        this.database = database;
        this.name = Shard.of(slot).base();
        this.smallTableBytes = smallTableBytes;
    }

    /** Runs one round. A failure is recorded for {@code status} where possible, and then thrown. */
    public void round(Pipeline pipeline, Supplier<TopicLog> kafka) throws SQLException, InterruptedException {
        try (Connection connection = database.connect(SESSION)) {
            AuditScope scope = AuditScope.read(connection, pipeline);
            AuditStore store = new AuditStore(connection, scope.home(connection, name), name);
            try (TopicLog log = kafka.get()) {
                scope.requireAuditable(connection);
                String awaited = advance(store, scope, log);
                store.setObstacle(scope.retentionProblem(store).orElse(awaited));
            } catch (SQLException | RuntimeException e) {
                if (!connection.isClosed()) {
                    store.abort();
                    store.setObstacle(describe(e));
                }
                throw e;
            }
        }
    }

    /** One line on a failed round. */
    public static String describe(Exception failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                .lines()
                .findFirst()
                .orElse("");
        return failure instanceof KafkaException ? "cannot read Kafka: " + message : message;
    }

    /** Returns what the audit is waiting for, or empty text. */
    private String advance(AuditStore store, AuditScope scope, TopicLog log) throws SQLException, InterruptedException {
        Connection connection = store.connection();
        EventTopics topics = EventTopics.of(scope.pipeline());
        long routedSince = store.routedSince(scope.routing());
        List<Checkpoint> history = store.history();
        if (history.isEmpty()) {
            if (topics.origin() == EventTopics.Origin.ROUTER
                    && log.topics().stream().noneMatch(scope.pipeline()::writes)) {
                throw new OperationException(
                        "no topic of the connector is visible; check the monitor's brokers and ACLs");
            }
            store.begin(LogPositions.NONE.advance(log.ranges(), Map.of()));
        } else {
            Optional<Pending> due = due(connection, history);
            Optional<String> obstacle = due.isEmpty() || due.get().afterLoss()
                    ? Optional.empty()
                    : due.get().mark().obstacle(connection, name);
            // A comparison also shows whether Kafka still has the verified records.
            boolean compared =
                    due.isPresent() && obstacle.isEmpty() && compare(store, scope, log, due.get(), routedSince);
            if (!compared && fallBack(store, history, log, topics)) {
                // Compare up to the former last checkpoint instead of taking a new mark. The slots have already
                // confirmed those rows, and the loss may have stopped the connector.
                pending = Optional.of(new Pending(
                        history.stream().filter(store.history()::contains).toList(),
                        Mark.of(connection, history.get(history.size() - 1)),
                        true));
                return "Kafka no longer has records that were verified; comparing again";
            }
            if (obstacle.isPresent()) {
                return obstacle.get();
            }
        }
        mark(store);
        return "";
    }

    /**
     * The end of the next window to compare. Once all earlier transactions have ended, this also records the WAL position that the
     * slots must confirm. Empty if there is none,
     * or the checkpoints or the server have changed.
     */
    private Optional<Pending> due(Connection connection, List<Checkpoint> history) throws SQLException {
        if (pending.isEmpty()
                || !pending.get().history().equals(history)
                || !pending.get().mark().isOf(connection)) {
            return Optional.empty();
        }
        pending = Optional.of(new Pending(
                history,
                pending.get().mark().tryToClose(connection),
                pending.get().afterLoss()));
        return pending;
    }

    /** Returns whether a checkpoint was added. */
    private boolean compare(AuditStore store, AuditScope scope, TopicLog log, Pending due, long routedSince)
            throws SQLException, InterruptedException {
        EventTopics topics = EventTopics.of(scope.pipeline());
        // While events are missing, scan the whole table unless all topics are read anyway. A repaired row can keep
        // its old creation time, and without that row the round might not read its topic.
        boolean sweep = due.afterLoss()
                || scope.bytes(store.connection()) <= smallTableBytes
                || (!WindowComparison.readsAllTopics(topics, scope.tables())
                        && new AuditFindings(store, scope).hasMissing());
        VerifyOptions options = VerifyOptions.of(
                database,
                OutboxTables.of(Optional.of(scope.pipeline())),
                Optional.empty(),
                List.of(name),
                new Properties(),
                topics,
                Duration.ZERO);
        new WindowAudit(store, scope, options, log, Window.of(due.history(), due.mark(), sweep), routedSince).run();
        return !store.history().equals(due.history());
    }

    private void mark(AuditStore store) throws SQLException {
        List<Checkpoint> history = store.history();
        Mark mark = store.write(() -> Mark.take(store.connection()));
        pending = Optional.of(new Pending(history, mark.tryToClose(store.connection()), false));
    }

    /**
     * Deletes the checkpoints whose records Kafka has lost, and returns whether there were any. The first checkpoint covers no
     * records, so it always stays.
     */
    private static boolean fallBack(AuditStore store, List<Checkpoint> history, TopicLog log, EventTopics topics)
            throws SQLException, InterruptedException {
        List<Range> ranges = log.ranges();
        int valid = history.size() - 1;
        while (valid > 0 && !store.ends(history.get(valid)).holdIn(log, ranges, topics)) {
            valid--;
        }
        long xid = history.get(valid).xid();
        return valid < history.size() - 1 && store.write(() -> store.deleteAfter(xid)) > 0;
    }
}
