package io.outboxcdc.router.internal;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Partition;
import io.debezium.spi.schema.DataCollectionId;

import java.util.Map;

/**
 * Hides a provider of an earlier release. An upgrade leaves that release's jar as a link for the running worker, and a copy of the
 * directory turns the link into a jar again. Connect searches jars in the order of their names, so it finds this release's classes
 * first. Debezium still reads the other jar's service file, and must not load that release's code from it.
 */
public abstract class RetiredProvider implements SignalActionProvider {

    @Override
    public <P extends Partition> Map<String, SignalAction<P>> createActions(
            EventDispatcher<P, ? extends DataCollectionId> dispatcher,
            ChangeEventSourceCoordinator<P, ?> coordinator,
            CommonConnectorConfig config) {
        return Map.of();
    }
}
