package io.outboxcdc.relay.serve;

import java.util.Locale;

/** What the relay counts. The name in Prometheus is {@code outbox_relay_} and the constant in lower case. */
public enum RelayMetric {
    PUBLISHED(Kind.COUNTER, "Events published, including dead letters"),
    DEAD_LETTERS(Kind.COUNTER, "Events published as dead letters"),
    BATCHES(Kind.COUNTER, "Kafka transactions committed"),
    FAILED_ATTEMPTS(Kind.COUNTER, "Publish attempts rejected by Kafka or the router"),
    RECOVERED(Kind.COUNTER, "Events that a shard's previous owner published but did not mark"),
    INTERRUPTIONS(Kind.COUNTER, "Shard restarts after a database or Kafka failure"),
    REMOVED(Kind.COUNTER, "Published events deleted by retention"),
    SHARDS(Kind.GAUGE, "Shards owned by this instance"),
    BLOCKED_AGGREGATES(Kind.GAUGE, "Aggregates in this instance's shards that are blocked by a failed event"),
    LAG_SECONDS(Kind.GAUGE, "Age of the oldest unpublished event in this instance's shards; 0 if none");

    /** How a metric behaves. */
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

    /** How it behaves. */
    public Kind kind() {
        return kind;
    }

    /** What it says, in one sentence. */
    public String help() {
        return help;
    }

    /** Its name without the suffix that counters have. */
    public String baseName() {
        return "outbox_relay_" + name().toLowerCase(Locale.ROOT);
    }

    /** Its name in a query. */
    public String queryName() {
        return baseName() + (kind == Kind.COUNTER ? "_total" : "");
    }
}
