package io.outboxcdc.cli.init;

import io.outboxcdc.sql.PipelineNames;

import java.time.Duration;
import java.util.Map;

/** Destinations for everything that a pipeline sends. Without one, RabbitMQ drops the message, and NATS stops the pipeline. */
record BrokerTopology(PipelineNames names) {

    private static final int UNLIMITED = -1;

    private static final String NATS_SERVER = """
            # Merge into the configuration of every server. Needs NATS 2.10 or later.
            jetstream {
              # The default is a temporary directory.
              store_dir: "/var/lib/nats"
              # By default, a power failure can lose two minutes of acknowledged messages.
              sync_interval: always
            }
            """;

    /** By default a quorum queue drops a message after 20 deliveries. */
    Map<String, String> rabbitmq() {
        return Map.of("rabbitmq-definitions.json", """
                {
                  "exchanges": [
                    {"name": "%1$s.unrouted", %2$s, "type": "fanout", "arguments": {}},
                    {"name": "%1$s", %2$s, "type": "topic", "arguments": {"alternate-exchange": "%1$s.unrouted"}}
                  ],
                  "queues": [
                    {"name": "%1$s.events", %2$s, "arguments": {%3$s, "x-single-active-consumer": true}},
                    {"name": "%1$s.dead-letter", %2$s, "arguments": {%3$s}},
                    {"name": "%1$s.unrouted", %2$s, "arguments": {%3$s}},
                    {"name": "%1$s.heartbeat", %2$s, "arguments": {"x-queue-type": "quorum", "x-max-length": 1}}
                  ],
                  "bindings": [
                    {"source": "%1$s", "routing_key": "%1$s.event.#", "destination": "%1$s.events", %4$s},
                    {"source": "%1$s", "routing_key": "%1$s.dead-letter", "destination": "%1$s.dead-letter", %4$s},
                    {"source": "%1$s", "routing_key": "%5$s", "destination": "%1$s.heartbeat", %4$s},
                    {"source": "%1$s.unrouted", "routing_key": "", "destination": "%1$s.unrouted", %4$s}
                  ]
                }
                """.formatted(
                        names.name(),
                        "\"vhost\": \"/\", \"durable\": true, \"auto_delete\": false",
                        "\"x-queue-type\": \"quorum\", \"x-delivery-limit\": -1",
                        "\"vhost\": \"/\", \"destination_type\": \"queue\", \"arguments\": {}",
                        heartbeats()));
    }

    Map<String, String> nats() {
        return Map.ofEntries(
                Map.entry("nats-server.conf", NATS_SERVER),
                stream("events", names.eventTopicPrefix() + ">", Duration.ofDays(7), UNLIMITED),
                stream("dead-letter", names.deadLetterTopic(), Duration.ZERO, UNLIMITED),
                stream("heartbeat", heartbeats(), Duration.ZERO, 1));
    }

    private Map.Entry<String, String> stream(String kind, String subject, Duration maxAge, int maxMessages) {
        return Map.entry(
                "nats-" + kind + ".json", """
                {
                  "name": "%s-%s",
                  "subjects": ["%s"],
                  "storage": "file",
                  "num_replicas": 1,
                  "retention": "limits",
                  "discard": "old",
                  "max_age": %s,
                  "max_msgs": %s,
                  "max_bytes": -1,
                  "max_consumers": -1
                }
                """.formatted(names.name(), kind, subject, maxAge.toNanos(), maxMessages));
    }

    private String heartbeats() {
        return "__debezium-heartbeat." + names.name();
    }
}
