package io.outboxcdc.router;

import io.debezium.connector.postgresql.PostgresConnector;
import io.outboxcdc.router.internal.tuning.SharedSourceSchema;
import org.apache.kafka.connect.connector.Task;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Debezium's PostgreSQL connector, but for one thing: after a restart it goes on with exactly the change that follows its stored
 * offset. Debezium searches the stream for the offset's LSN, which two messages can share where transactions overlap, and then
 * repeats changes or passes them over.
 *
 * <p>Settings, records, offsets and the version that it tells are Debezium's, so either class goes on where the other has
 * stopped. Made and called by Kafka Connect alone.
 */
public final class OutboxConnector extends PostgresConnector {

    /** Made by Connect. */
    public OutboxConnector() {}

    @Override
    public void start(Map<String, String> settings) {
        DebeziumSupport.require();
        super.start(settings);
    }

    @Override
    public Class<? extends Task> taskClass() {
        return OutboxConnectorTask.class;
    }

    /** Debezium picks its parts for PostgreSQL by this setting, and takes no subclass for its own class. */
    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return super.taskConfigs(maxTasks).stream()
                .map(settings -> {
                    Map<String, String> forDebezium = new HashMap<>(settings);
                    forDebezium.put("connector.class", PostgresConnector.class.getName());
                    DroppedTypeConverter.addTo(forDebezium);
                    SharedSourceSchema.addTo(forDebezium);
                    return forDebezium;
                })
                .toList();
    }
}
