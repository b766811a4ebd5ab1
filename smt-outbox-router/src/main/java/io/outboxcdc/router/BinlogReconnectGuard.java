package io.outboxcdc.router;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.pipeline.spi.Partition;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.debezium.spi.schema.DataCollectionId;
import io.outboxcdc.router.internal.PrivateFields;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceTaskContext;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Restarts a MySQL or MariaDB task from its stored offset when the binlog client reconnects, as it does after a pause or an outage.
 * The client would resume at its own position. On MariaDB it takes a SAVEPOINT for a commit, and skips the rest of that transaction.
 * The guard also keeps the offset from passing an event that failed, and refuses a server whose binlog omits the outbox.
 *
 * <p>List this class in the connector's {@code converters}. It converts nothing, but Debezium then refuses to start without this jar
 * in its folder. As a provider of signal actions, it gets access to the task before streaming starts.
 */
public final class BinlogReconnectGuard
        implements CustomConverter<SchemaBuilder, RelationalColumn>, SignalActionProvider {

    private static final String LISTENER = "com.github.shyiko.mysql.binlog.BinaryLogClient$LifecycleListener";

    /** Called by Debezium. */
    public BinlogReconnectGuard() {}

    @Override
    public void configure(Properties options) {}

    @Override
    public void converterFor(RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {}

    @Override
    @SuppressWarnings("deprecation") // nothing else has the converters' settings
    public <P extends Partition> Map<String, SignalAction<P>> createActions(
            EventDispatcher<P, ? extends DataCollectionId> dispatcher,
            ChangeEventSourceCoordinator<P, ?> coordinator,
            CommonConnectorConfig config) {
        if (config.getConfig().asMap().values().stream()
                .anyMatch(
                        value -> String.valueOf(value).strip().equals(getClass().getName()))) {
            try {
                Object source = PrivateFields.read(coordinator, "streamingSource");
                ErrorHandler errors = (ErrorHandler) PrivateFields.read(coordinator, "errorHandler");
                watch(PrivateFields.read(source, "client"), errors);
                RelationalDatabaseSchema schema = (RelationalDatabaseSchema) PrivateFields.read(source, "schema");
                JdbcConnection server = (JdbcConnection) PrivateFields.read(source, "connection");
                BinlogCoverage coverage = new BinlogCoverage(server);
                coverage.require(
                        schema.tableIds().stream().map(TableId::catalog).collect(Collectors.toSet()));
                // tableFor returns null for a table that is not captured.
                List<Table> captured = schema.tableIds().stream()
                        .map(schema::tableFor)
                        .filter(Objects::nonNull)
                        .toList();
                BinlogBacklog backlog = new BinlogBacklog(resumedOffset(coordinator, config), captured, server);
                if (coverage.omitsReplicatedRows()) {
                    // Without heartbeats, an idle binlog would never prompt a comparison.
                    coverage.requireLocalWrites(
                            !backlog.isEmpty() && !config.getHeartbeatInterval().isZero());
                    backlog.repeat();
                }
                FailStopQueue.install(errors, backlog);
            } catch (SQLException e) {
                // Debezium retries if the cause is an SQLException.
                throw new ConnectException("BinlogReconnectGuard cannot query the server.", e);
            } catch (ReflectiveOperationException | IllegalStateException | LinkageError e) {
                throw new ConnectException(
                        "DEBEZIUM_VERSION: BinlogReconnectGuard needs the MySQL or MariaDB connector of Debezium 3.3 or later."
                                + " Upgrade Debezium, or remove the guard from converters.",
                        e);
            }
        }
        return Map.of();
    }

    /** The stored offset, with the labels that Debezium drops when it loads one. Empty if a snapshot has replaced it. */
    @SuppressWarnings("deprecation") // nothing else has the snapshot mode as text
    private static Map<String, ?> resumedOffset(
            ChangeEventSourceCoordinator<?, ?> coordinator, CommonConnectorConfig config)
            throws ReflectiveOperationException {
        // Only this lambda refers to the task.
        Object task = PrivateFields.read(coordinator, "errorHandler", "queue", "loggingContextSupplier", "arg$1");
        Offsets<?, ?> previous = (Offsets<?, ?>) PrivateFields.read(coordinator, "previousOffsets");
        Map<String, Object> stored = ((SourceTaskContext) PrivateFields.read(task, "context"))
                .offsetStorageReader()
                .offset(previous.getTheOnlyPartition().getSourcePartition());
        if (stored == null) {
            return Map.of();
        }
        Map<String, ?> start = coordinator
                .getStreamingSource()
                .orElseThrow()
                .getOffsetContext()
                .getOffset();
        // The mode "initial" always resumes, even if Connect has stored a later offset since the task loaded its own.
        boolean resumed =
                config.getConfig().getString("snapshot.mode", "initial").equalsIgnoreCase("initial")
                        || BinlogOffset.of(start).equals(BinlogOffset.of(stored));
        return resumed ? stored : Map.of();
    }

    /**
     * Restarts the task when the binlog client reconnects. The disconnect would be too early, because a task cannot start while
     * its database is down.
     */
    private static void watch(Object client, ErrorHandler errors) throws ReflectiveOperationException {
        List<?> eventListeners = (List<?>) PrivateFields.read(client, "eventListeners");
        AtomicBoolean connected = new AtomicBoolean();
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("onConnect") && connected.getAndSet(true)) {
                // No event of the new connection may advance the offset.
                eventListeners.clear();
                // Debezium retries after an IOException.
                errors.setProducerThrowable(
                        new IOException("The binlog client reconnected. The task restarts from its stored offset."));
            }
            return method.getDeclaringClass() == Object.class ? method.invoke(connected, arguments) : null;
        };
        ClassLoader loader = client.getClass().getClassLoader();
        Class<?> listener = loader.loadClass(LISTENER);
        client.getClass()
                .getMethod("registerLifecycleListener", listener)
                .invoke(client, Proxy.newProxyInstance(loader, new Class<?>[] {listener}, handler));
    }
}
