package io.outboxcdc.sql.internal.task;

/** A protection that the task can run without. The task lists those that are off in its offsets, where the tools read them. */
public enum Safeguard {
    OUTPUT_GUARD(
            "an event that a converter or a later transform rejects fails the task instead of becoming a dead letter",
            "Use Apache Kafka Connect 3.7 to 4.4, and load the connector and the router from one copy of the plugin."),
    OUTAGE_WAIT(
            "an outage of the schema registry or the database can fail the task instead of delaying it",
            "Use Apache Kafka Connect 3.7 to 4.4."),
    GAP_DETECTION(
            "the task resumes at a slot that is past its offset, without reporting a gap",
            "Use lsn.flush.mode=connector and the default offset.mismatch.strategy."),
    KAFKA_RECEIPT(
            "the task may not notice when Kafka loses records that it has acknowledged",
            "Run outboxctl schema apply, connect to the primary, keep the delivery guard and acks=all, and restart the task."),
    TOPIC_LIMITS(
            "an event that exceeds its topic's limits fails the task instead of becoming a dead letter",
            "Grant DescribeConfigs on the connector's topics, and restart the task."),
    KEPT_ROWS(
            "the task cannot protect the rows of dead letters from retention, and fails at an oversized event",
            "Connect to the primary, grant EXECUTE on <outbox>_keep_rows and <outbox>_keep_only_copy to the connector's role, and restart the task."),
    HEAP_LIMIT(
            "several tasks with backlogs can exhaust the worker's heap",
            "Use a tested version of Debezium and the JDK, or lower max.queue.size.in.bytes."),
    KEEPALIVES(
            "without heartbeat.action.query, an idle outbox retains the WAL of busy tables",
            "Use a tested version of Debezium, or set heartbeat.action.query.");

    private final String consequence;
    private final String fix;

    Safeguard(String consequence, String fix) {
        this.consequence = consequence;
        this.fix = fix;
    }

    /** What happens while it is off. */
    public String consequence() {
        return consequence;
    }

    public String fix() {
        return fix;
    }
}
