package io.outboxcdc.relay.serve;

import java.util.Locale;

/** The relay's metrics. The Prometheus name is {@code outbox_relay_} followed by the constant in lower case. */
public enum RelayMetric {
    PUBLISHED(Kind.COUNTER, "Events published, including dead letters"),
    DEAD_LETTERS(Kind.COUNTER, "Events published as dead letters"),
    BATCHES(Kind.COUNTER, "Batches published"),
    FAILED_ATTEMPTS(Kind.COUNTER, "Publish attempts rejected by Kafka or the router"),
    RECOVERED(Kind.COUNTER, "Events that a shard's previous owner published but did not mark"),
    INTERRUPTIONS(Kind.COUNTER, "Shard restarts after a database or Kafka failure"),
    REMOVED(Kind.COUNTER, "Published events deleted by retention"),
    SHARDS(Kind.GAUGE, "Shards owned by this instance"),
    BLOCKED_AGGREGATES(Kind.GAUGE, "Aggregates in this instance's shards that are blocked by a failed event"),
    LOST_TOPICS(Kind.GAUGE, "Lost topics whose events have been neither replayed nor given up"),
    LAG_SECONDS(Kind.GAUGE, "Age of the oldest unpublished event in this instance's shards; 0 if none");

    /** The Prometheus metric type. */
    public enum Kind {
        GAUGE,
        COUNTER
    }

    private final Kind kind;
    private final String help;

    RelayMetric(Kind kind, String help) {
        this.kind = kind;
        this.help = help;
    }

    public Kind kind() {
        return kind;
    }

    /** The metric's one-sentence description. */
    public String help() {
        return help;
    }

    /** The name without a counter's {@code _total} suffix. */
    public String baseName() {
        return "outbox_relay_" + name().toLowerCase(Locale.ROOT);
    }

    /** The name as used in PromQL. */
    public String queryName() {
        return baseName() + (kind == Kind.COUNTER ? "_total" : "");
    }
}
