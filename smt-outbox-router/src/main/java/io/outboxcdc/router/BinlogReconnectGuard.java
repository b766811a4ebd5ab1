package io.outboxcdc.router;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Partition;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.debezium.spi.schema.DataCollectionId;
import io.outboxcdc.router.internal.binlog.BinlogGuard;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.delivery.OrderGuard;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.ConnectException;

import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;

/**
 * Restarts a MySQL or MariaDB task from its stored offset when the binlog client reconnects, as it does after a pause or an outage.
 * The client would resume at its own position. On MariaDB it takes a SAVEPOINT for a commit, and skips the rest of that transaction.
 * The guard also keeps the offset from passing an event that failed, stops the producer at a failed write, and refuses a server
 * whose binlog omits the outbox.
 *
 * <p>List this class in the connector's {@code converters}. It converts nothing, but Debezium then refuses to start without this jar
 * in its folder. As a provider of signal actions, it gets access to the task before streaming starts.
 */
public final class BinlogReconnectGuard
        implements CustomConverter<SchemaBuilder, RelationalColumn>, SignalActionProvider {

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
                BinlogGuard.install(dispatcher, coordinator, config);
                OrderGuard.require(
                        () -> DebeziumField.QUEUE.of(dispatcher),
                        ConnectorSettings.of(config.getConfig().asMap()));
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
}
