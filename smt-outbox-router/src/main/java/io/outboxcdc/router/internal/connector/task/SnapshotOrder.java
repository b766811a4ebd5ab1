package io.outboxcdc.router.internal.connector.task;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.heartbeat.DebeziumHeartbeatFactory;
import io.debezium.heartbeat.Heartbeat;
import io.debezium.heartbeat.HeartbeatConnectionProvider;
import io.debezium.heartbeat.HeartbeatErrorHandler;
import io.debezium.pipeline.DataChangeEvent;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.delivery.OrderGuard;

import java.util.Optional;

/**
 * Installs the {@link OrderGuard} before a snapshot, whose rows MySQL reads in order. A heartbeat factory is the only extension that
 * gets a task's queue so early, from Debezium 3.3. This one provides no heartbeat.
 */
public final class SnapshotOrder implements DebeziumHeartbeatFactory {

    @Override
    @SuppressWarnings("deprecation") // nothing else has the transforms' options
    public Optional<Heartbeat> getHeartbeat(
            CommonConnectorConfig config,
            HeartbeatConnectionProvider connections,
            HeartbeatErrorHandler errors,
            ChangeEventQueue<DataChangeEvent> queue) {
        ConnectorSettings settings = ConnectorSettings.of(config.getConfig().asMap());
        if (settings.hasRouter()) {
            OrderGuard.require(() -> queue, settings);
        }
        return Optional.empty();
    }
}
