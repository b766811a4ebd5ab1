package io.outboxcdc.demo.bench.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The Kafka cluster that a scenario writes to.
 *
 * @param roundTrip from the worker or relay to Kafka and to PostgreSQL
 */
record Shape(int topics, int partitionsPerTopic, int brokers, Duration roundTrip) {

    static final Shape P3 = new Shape(1, 3, 1, Duration.ZERO);
    static final Shape P30 = new Shape(5, 6, 1, Duration.ZERO);
    static final Shape P300 = new Shape(25, 12, 1, Duration.ZERO);
    static final Shape P1200 = new Shape(50, 24, 1, Duration.ZERO);

    /** The same topics on three brokers, with replication factor 3 and {@code min.insync.replicas=2}. */
    Shape onCluster(int roundTripMillis) {
        return new Shape(topics, partitionsPerTopic, 3, Duration.ofMillis(roundTripMillis));
    }

    int partitions() {
        return topics * partitionsPerTopic;
    }

    /** An aggregate type is this prefix and the number of its topic. */
    String typePrefix() {
        return "p" + partitions() + "t";
    }

    String typeOf(int event) {
        return typePrefix() + event % topics;
    }

    List<String> topicNames() {
        return IntStream.range(0, topics)
                .mapToObj(topic -> "outbox.event." + typeOf(topic))
                .toList();
    }
}
