package io.outboxcdc.router.internal.binlog;

import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.source.spi.StreamingChangeEventSource;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.router.internal.upstream.PrivateMethods;
import io.outboxcdc.router.internal.upstream.QueueOwner;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Attaches the guard's parts to a MySQL or MariaDB task that is about to stream. */
public final class BinlogGuard {

    private static final String CLIENT = "com.github.shyiko.mysql.binlog.BinaryLogClient";

    private BinlogGuard() {}

    public static void install(
            EventDispatcher<?, ?> dispatcher,
            ChangeEventSourceCoordinator<?, ?> coordinator,
            CommonConnectorConfig config)
            throws ReflectiveOperationException, SQLException {
        ErrorHandler errors = coordinator.getErrorHandler();
        watch(DebeziumField.BINLOG_CLIENT.of(source(coordinator)), errors);
        RelationalDatabaseSchema schema = (RelationalDatabaseSchema) dispatcher.getSchema();
        JdbcConnection server =
                config.getBeanRegistry().lookupByName(StandardBeanNames.JDBC_CONNECTION, JdbcConnection.class);
        BinlogCoverage coverage = new BinlogCoverage(server);
        Set<String> databases = schema.tableIds().stream().map(TableId::catalog).collect(Collectors.toSet());
        coverage.require(databases);
        // tableFor returns null for a table that is not captured.
        List<Table> captured = schema.tableIds().stream()
                .map(schema::tableFor)
                .filter(Objects::nonNull)
                .toList();
        BinlogBacklog backlog = new BinlogBacklog(resumedOffset(dispatcher, coordinator, config), captured, server);
        if (coverage.omitsReplicatedRows()) {
            // Without heartbeats, an idle binlog would never prompt a comparison.
            coverage.requireLocalWrites(
                    databases,
                    !backlog.isEmpty() && !config.getHeartbeatInterval().isZero());
            backlog.repeat();
        }
        FailStopQueue.install(dispatcher, errors, backlog);
    }

    private static StreamingChangeEventSource<?, ?> source(ChangeEventSourceCoordinator<?, ?> coordinator)
            throws ReflectiveOperationException {
        return (StreamingChangeEventSource<?, ?>) DebeziumField.STREAMING_SOURCE.of(coordinator);
    }

    /**
     * Reads the offset from Connect again, because Debezium's parsed copy lacks the labels of {@link UnreadRows}. Empty if the task
     * took a snapshot instead of resuming at that offset.
     */
    @SuppressWarnings("deprecation") // nothing else has the snapshot mode as text
    private static Map<String, ?> resumedOffset(
            EventDispatcher<?, ?> dispatcher,
            ChangeEventSourceCoordinator<?, ?> coordinator,
            CommonConnectorConfig config)
            throws ReflectiveOperationException {
        SourceTask task = QueueOwner.of(DebeziumField.QUEUE.of(dispatcher));
        Offsets<?, ?> previous = config.getBeanRegistry().lookupByName(StandardBeanNames.OFFSETS, Offsets.class);
        Map<String, Object> stored = ((SourceTaskContext) ConnectField.TASK_CONTEXT.of(task))
                .offsetStorageReader()
                .offset(previous.getTheOnlyPartition().getSourcePartition());
        if (stored == null) {
            return Map.of();
        }
        Map<String, ?> start = source(coordinator).getOffsetContext().getOffset();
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
        ClassLoader loader = client.getClass().getClassLoader();
        Method unregister =
                client.getClass().getMethod("unregisterEventListener", loader.loadClass(CLIENT + "$EventListener"));
        AtomicBoolean connected = new AtomicBoolean();
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("onConnect") && connected.getAndSet(true)) {
                // No event of the new connection may advance the offset.
                for (Object reader : List.copyOf((List<?>) PrivateMethods.call(client, "getEventListeners"))) {
                    unregister.invoke(client, reader);
                }
                // Debezium retries after an IOException.
                errors.setProducerThrowable(
                        new IOException("The binlog client reconnected. The task restarts from its stored offset."));
            }
            return method.getDeclaringClass() == Object.class ? method.invoke(connected, arguments) : null;
        };
        Class<?> listener = loader.loadClass(CLIENT + "$LifecycleListener");
        client.getClass()
                .getMethod("registerLifecycleListener", listener)
                .invoke(client, Proxy.newProxyInstance(loader, new Class<?>[] {listener}, handler));
    }
}
