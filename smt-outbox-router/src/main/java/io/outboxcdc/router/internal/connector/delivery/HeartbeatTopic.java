package io.outboxcdc.router.internal.connector.delivery;

import java.util.Map;

/** The topic of Debezium's heartbeats, which carries no events. */
final class HeartbeatTopic {

    private HeartbeatTopic() {}

    static String of(Map<String, String> connector) {
        String name = connector.getOrDefault("topic.heartbeat.name", "").strip();
        if (!name.isEmpty()) {
            return name;
        }
        return connector.getOrDefault("topic.heartbeat.prefix", "__debezium-heartbeat")
                + connector.getOrDefault("topic.delimiter", ".")
                + connector.getOrDefault("topic.prefix", "");
    }
}
