package io.outboxcdc.sql.internal.task;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The codes that begin the task's error messages. Users match on the names, and the runbook's table is generated from this enum. */
public enum TaskCode {
    SLOT_MISSING(Remedy.RECOVER),
    SLOT_LOST(Remedy.RECOVER),
    OFFSET_GAP(Remedy.RECOVER),
    LIST_UNREADABLE(
            "Fix the SQL error in the message and restart the task, or [recover the slot](recover-and-fail-over.md#recover-a-slot)."),
    OFFSET_OF_ANOTHER_SERVER(
            "Check `database.hostname`. If it is right, [recover the slot](recover-and-fail-over.md#recover-a-slot)."),
    SHARD_CUTOVER_GAP("[Replay the former shard's events](maintain.md#shards)."),
    CONTINUITY_UNCHECKED(Remedy.SUPPORTED_VERSIONS),
    DELIVERY_GUARD_UNAVAILABLE(Remedy.SUPPORTED_VERSIONS),
    REQUESTS_IN_FLIGHT("Set `producer.override.max.in.flight.requests.per.connection=1` in the connector."),
    SNAPSHOT_UNORDERED("[Publish the existing rows in order](install.md#your-own-table), or set `snapshot.mode`."),
    EVENT_INVALID(
            "[Enable holds](find-and-repair-events.md#enable-holds), or set `on.invalid.event=dead-letter` to give up the order."),
    HOLD_UNSUPPORTED("Correct the setting that the message names."),
    HOLD_TABLES_MISSING(Remedy.APPLY_HOLDS),
    HOLD_TABLES_UNUSABLE(Remedy.APPLY_HOLDS),
    HOLDS_REMAIN(
            "Keep `hold` on until the waiting events are [released](find-and-repair-events.md#release-a-held-aggregate)."),
    HOLD_LIMIT("Raise `hold.max.aggregates`, then resolve dead letters."),
    OUTPUT_MISCONFIGURED(Remedy.CORRECT_OUTPUT),
    TOO_MANY_REJECTIONS(Remedy.CORRECT_OUTPUT),
    RECORD_TOO_LARGE_FOR_KAFKA("Raise the limit, or grant DescribeConfigs on the topic."),
    DEAD_LETTER_INCOMPLETE(
            "Raise the size limits, or see [incomplete dead letters](../reference/findings.md#incomplete-dead-letters)."),
    DEAD_LETTERS_EXPIRE(
            "Lift the [dead-letter topic's retention](../reference/findings.md#incomplete-dead-letters), and restart the task."),
    KAFKA_20734("[Switch to at-least-once](../concepts/how-it-works.md#switch-to-at-least-once)."),
    ROW_UNREADABLE(Remedy.UNREADABLE_ROW),
    PLUGIN_CHANGED("Restart the worker, because a jar was deleted or replaced after it started."),

    OUT_OF_MEMORY(Duration.ZERO, Remedy.UNREADABLE_ROW),
    RECORD_REFUSED(Duration.ZERO, "Relax the topic's timestamp or compaction settings."),
    TOPIC_MISSING(
            Duration.ofSeconds(15),
            "Restart the task. If the connector may not create topics, create the topic first."
                    + " Only if it was deleted with events in it, [recover the slot](recover-and-fail-over.md#recover-a-slot) to replay them."),
    TOPIC_STALLED(Duration.ofSeconds(40), "Check the topic's partitions, `min.insync.replicas` and quotas."),
    STREAM_FAILED(Duration.ofSeconds(45), "Fix the SQL error in the message."),
    ROW_NOT_KEPT(
            Duration.ofSeconds(50),
            "Let the connector open another database connection, or end the commit's wait for a standby."),
    LOGIN_REFUSED(Waits.LIMIT, "Correct the role or `pg_hba.conf`."),
    SLOT_IN_USE(Waits.LIMIT, "Stop the slot's other client."),
    SERVER_READ_ONLY(Waits.LIMIT, Remedy.USE_PRIMARY),
    SERVER_CHANGED(Waits.LIMIT, Remedy.USE_PRIMARY),
    OUTPUT_UNAVAILABLE(Kind.PASSING, Optional.empty(), "Restore the schema registry."),
    SHARD_CUTOVER_PENDING(Kind.PASSING, Optional.empty(), "[Complete the cutover](maintain.md#shards).");

    /** Whether the cause can end without an operator. */
    public enum Kind {
        /** The task waits, and the monitor restarts it if it fails. */
        PASSING,
        /** The task fails at once, and would fail again after a restart. */
        PERMANENT
    }

    /** The limit on waiting for a server that answers but cannot be streamed from. */
    public static final class Waits {
        public static final String OPTION = "server.wait.timeout.ms";

        /** Outlasts a failover, and several times the default {@code wal_sender_timeout}. */
        public static final Duration LIMIT = Duration.ofMinutes(5);

        private Waits() {}
    }

    private static final class Remedy {
        static final String RECOVER = "[Recover the slot](recover-and-fail-over.md#recover-a-slot).";
        static final String SUPPORTED_VERSIONS =
                "Install [supported versions](../reference/versions-and-figures.md#versions).";
        static final String APPLY_HOLDS = "Run `outboxctl holds install`, which applies `55_holds.sql`.";
        static final String CORRECT_OUTPUT =
                "Correct the [transform, converter or registry](../reference/findings.md#errors-after-the-router).";
        static final String UNREADABLE_ROW = "See [an unreadable row](recover-and-fail-over.md#an-unreadable-row).";
        static final String USE_PRIMARY = "Point `database.hostname` at the writable primary only.";
    }

    private final Kind kind;
    private final Optional<Duration> failsAfter;
    private final String remedy;

    TaskCode(String remedy) {
        this(Kind.PERMANENT, Optional.of(Duration.ZERO), remedy);
    }

    TaskCode(Duration failsAfter, String remedy) {
        this(Kind.PASSING, Optional.of(failsAfter), remedy);
    }

    TaskCode(Kind kind, Optional<Duration> failsAfter, String remedy) {
        this.kind = kind;
        this.failsAfter = failsAfter;
        this.remedy = remedy;
    }

    /** The code that begins a message; empty also for the code of a newer plugin. */
    public static Optional<TaskCode> of(String message) {
        return Stream.of(values())
                .filter(code -> message.startsWith(code + ":"))
                .findFirst();
    }

    public String message(String text) {
        return this + ": " + text;
    }

    public Kind kind() {
        return kind;
    }

    /** How long the cause must last to fail the task; empty if the task waits without a limit. */
    public Optional<Duration> failsAfter() {
        return failsAfter;
    }

    /** In Markdown, with links relative to the runbook. */
    public String remedy() {
        return remedy;
    }
}
