package io.outboxcdc.bench.pipeline;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The topics and brokers that a scenario writes to.
 *
 * @param hot whether the first topic gets nine events in ten of a backlog
 * @param roundTrip from the worker or relay to the brokers
 */
record Shape(int topics, int partitionsPerTopic, boolean hot, Brokers brokers, Duration roundTrip) {

    static final Shape P3 = near(1, 3, false);
    static final Shape P30 = near(5, 6, false);
    static final Shape P300 = near(25, 12, false);
    static final Shape P1200 = near(50, 24, false);
    static final Shape HOT = near(100, 3, true);

    private static Shape near(int topics, int partitionsPerTopic, boolean hot) {
        return new Shape(topics, partitionsPerTopic, hot, Brokers.NEAR, Duration.ZERO);
    }

    Shape on(Brokers other, int roundTripMillis) {
        return new Shape(topics, partitionsPerTopic, hot, other, Duration.ofMillis(roundTripMillis));
    }

    int partitions() {
        return topics * partitionsPerTopic;
    }

    /** An aggregate type is this prefix and the number of its topic. */
    String typePrefix() {
        return hot ? "hot" : "p" + partitions() + "t";
    }

    String typeOf(int event) {
        return typePrefix() + event % topics;
    }

    /** SQL for the number of the topic that gets the backlog's event {@code i}. */
    String topicOfBacklog() {
        return (hot ? "CASE WHEN i % 10 > 0 THEN 0 ELSE i / 10 END % " : "i % ") + topics;
    }

    List<String> topicNames() {
        return IntStream.range(0, topics)
                .mapToObj(topic -> "outbox.event." + typeOf(topic))
                .toList();
    }
}
