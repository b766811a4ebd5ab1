package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Audits one pipeline with all its shards. Each round compares a window of outbox rows with Kafka, once the slots have confirmed those
 * rows. The window ends at a {@link Mark}, the transaction id that the previous round recorded. Several monitors may audit one
 * pipeline. Not thread-safe.
 */
public final class Audit {

    /** Tables up to this size are scanned in full in every round. */
    public static final long SMALL_TABLE_BYTES = 32L << 20;

    static final Map<String, String> SESSION = Map.of(
            "ApplicationName",
            "slot-monitor-audit",
            "socketTimeout",
            "1800",
            "tcpKeepAlive",
            "true",
            "prepareThreshold",
            "0");

    /** The end of the next window to compare. It is valid only while the stored checkpoints still equal {@code history}. */
    private record Pending(List<Checkpoint> history, Mark mark) {}

    private final DatabaseAddress database;
    private final String name;
    private final long smallTableBytes;
    private Optional<Pending> pending = Optional.empty();
    /** The loss whose rows were last compared without a new checkpoint. */
    private LogLoss compared = LogLoss.NONE;

    public Audit(DatabaseAddress database, String slot, long smallTableBytes) {
        this.database = database;
        this.name = Shard.of(slot).base();
        this.smallTableBytes = smallTableBytes;
    }

    /** Opens a session for any number of rounds. The caller closes it. */
    public Connection connect() throws SQLException {
        Connection connection = database.connect(SESSION);
        try {
            AuditStore.configure(connection);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Runs a round in which every row is expected in Kafka. */
    public void round(Pipeline pipeline, Supplier<TopicLog> kafka) throws SQLException, InterruptedException {
        try (Connection connection = connect()) {
            round(connection, pipeline, filter -> false, kafka);
        }
    }

    /**
     * Runs one round in a session from {@link #connect}. A failure is recorded for {@code status} where possible, and then thrown.
     *
     * @param acceptsFilter whether the operator has accepted a row filter of the publication, given as the server prints it. The
     *     rows that any other filter excludes are missing, which protects them from retention
     */
    public void round(
            Connection connection, Pipeline pipeline, Predicate<String> acceptsFilter, Supplier<TopicLog> kafka)
            throws SQLException, InterruptedException {
        AuditScope scope = AuditScope.read(connection, pipeline, acceptsFilter);
        round(new AuditStore(connection, scope.findings(name)), scope, kafka);
    }

    /** Moves the end of the next window to now. After a pause, the next round then stores a recent checkpoint. */
    public void renewMark(Connection connection) throws SQLException {
        if (pending.isPresent()) {
            pending = Optional.of(
                    new Pending(pending.get().history(), Mark.take(connection).tryToClose(connection)));
        }
    }

    /**
     * Runs one round for a command that then exits. It compares the rows up to the mark of the previous run, and so never waits for
     * the slots. Like other commands, it accepts every row filter.
     */
    public void roundOfCommand(Pipeline pipeline, Supplier<TopicLog> kafka) throws SQLException, InterruptedException {
        try (Connection connection = connect()) {
            AuditScope scope = AuditScope.read(connection, pipeline, filter -> true);
            AuditStore store = new AuditStore(connection, scope.findings(name));
            CommandState state = CommandState.open(store);
            List<Checkpoint> history = store.history();
            pending = state.load(history).map(mark -> new Pending(history, mark));
            try {
                round(store, scope, kafka);
                Pending next = pending.orElseThrow();
                state.save(next.history(), next.mark());
            } finally {
                state.end();
            }
        }
    }

    private void round(AuditStore store, AuditScope scope, Supplier<TopicLog> kafka)
            throws SQLException, InterruptedException {
        Connection connection = store.connection();
        try (TopicLog log = kafka.get()) {
            scope.requireAuditable(connection);
            String awaited = advance(store, scope, log);
            store.setObstacle(scope.retentionProblem(store).orElse(awaited));
        } catch (SQLException | RuntimeException e) {
            if (!connection.isClosed()) {
                SqlTransactions.end(connection);
                store.setObstacle(describe(e) + AuditGrants.missing(connection, scope.tables(), e));
            }
            throw e;
        }
    }

    /**
     * Whether a round failed because this login cannot audit this pipeline at all. Retention then follows any earlier checkpoint,
     * or {@code outbox_upkeep.require_audit}. After any other failure, it waits for a round that succeeds.
     */
    public static boolean isImpossible(Throwable failure) {
        return failure instanceof CannotAuditException
                || failure instanceof AuthorizationException
                || (failure instanceof SQLException refusal && SqlErrors.lacksPrivilege(refusal))
                || (failure.getCause() != null && isImpossible(failure.getCause()));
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
        List<Checkpoint> history = store.history();
        if (history.isEmpty()) {
            new AuditStart(store, scope, log).run();
        } else {
            long routedSince = store.routedSince(Checkpoints.routing(scope.pipeline(), scope.tables()));
            Optional<Mark> due = due(connection, history);
            Optional<String> obstacle =
                    due.isEmpty() ? Optional.empty() : due.get().obstacle(connection, name, scope.ids());
            Optional<Window> window = Optional.empty();
            if (due.isPresent() && obstacle.isEmpty()) {
                window = Optional.of(Window.of(history, due.get(), scope.bytes(connection) <= smallTableBytes));
            }
            // A comparison also shows whether Kafka still has the verified records.
            if (window.isEmpty() || !compare(store, scope, log, window.get(), LogLoss.NONE, routedSince)) {
                LogLoss loss = LogLoss.find(connection, store.findings().home(), name, log, topics);
                // The loss may have stopped the connector, so its rows cannot wait for the next window.
                Window rows = window.orElse(new Window(history, Mark.of(connection, history.getLast()), false));
                if (!loss.isEmpty()
                        && (window.isPresent() || !loss.equals(compared))
                        && compare(store, scope, log, rows, loss, routedSince)) {
                    compared = loss;
                }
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
    private Optional<Mark> due(Connection connection, List<Checkpoint> history) throws SQLException {
        if (pending.isEmpty()
                || !pending.get().history().equals(history)
                || !pending.get().mark().isOf(connection)) {
            return Optional.empty();
        }
        pending = Optional.of(new Pending(history, pending.get().mark().tryToClose(connection)));
        return pending.map(Pending::mark);
    }

    /** Returns whether the result was stored. */
    private boolean compare(
            AuditStore store, AuditScope scope, TopicLog log, Window window, LogLoss loss, long routedSince)
            throws SQLException, InterruptedException {
        VerifyOptions options = VerifyOptions.of(
                database,
                OutboxTables.of(Optional.of(scope.pipeline())),
                Optional.empty(),
                List.of(name),
                new Properties(),
                EventTopics.of(scope.pipeline()),
                Duration.ZERO);
        return new WindowAudit(store, scope, options, log, window, loss, routedSince).run();
    }

    private void mark(AuditStore store) throws SQLException {
        List<Checkpoint> history = store.history();
        Mark mark = store.write(() -> Mark.take(store.connection()));
        pending = Optional.of(new Pending(history, mark.tryToClose(store.connection())));
    }
}
