package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Condition.above;
import static io.outboxcdc.health.alert.Condition.atLeast;
import static io.outboxcdc.health.alert.Condition.below;
import static io.outboxcdc.health.alert.Condition.is;
import static io.outboxcdc.health.alert.Condition.state;
import static io.outboxcdc.health.alert.Severity.PAGE;
import static io.outboxcdc.health.alert.Severity.WARNING;

/** The alert rules, the most urgent of each severity first. All forecasts must hold equally long, so that a warning never follows its page. */
@SuppressWarnings("ImmutableEnumChecker") // conditions are records of enums and numbers
public enum AlertRule {
    DISK_FULL_IN_MINUTES(
            PAGE,
            below(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.EMERGENCY.seconds()),
            Hold.TWO_SAMPLES,
            "The WAL disk will be full within 45 minutes"),
    CHECKPOINT_BLOCKED(
            PAGE, is(Metric.CHECKPOINT_BLOCKED, 1), Hold.MINUTE, "Checkpoints are blocked, so no WAL is removed"),
    COMMITS_DELAYED(PAGE, is(Metric.COMMITS_DELAYED, 1), Hold.MINUTE, "Commits wait for a replication client"),
    SLOT_MISSING(PAGE, state(SlotState.MISSING), Hold.NONE, "The slot does not exist"),
    SLOT_LOST(PAGE, state(SlotState.LOST), Hold.NONE, "The slot has been invalidated"),
    OFFSET_GAP(
            PAGE,
            above(Metric.OFFSET_GAP_BYTES, 0),
            Hold.NONE,
            "Events between the stored offset and the slot were skipped"),
    OFFSET_AHEAD(
            PAGE,
            above(Metric.OFFSET_AHEAD_BYTES, 0)
                    .or(above(Metric.SKIPPED_BYTES, 0))
                    .or(is(Metric.SERVER_CHANGED, 1)),
            Hold.NONE,
            "The stored offset is ahead of what the connector has read from this server"),
    PUBLICATION_BROKEN(PAGE, is(Metric.PUBLICATION_INTACT, 0), Hold.NONE, "Outbox rows do not reach the connector"),
    SLOT_UNRESERVED(
            PAGE,
            state(SlotState.UNRESERVED).or(state(SlotState.PUBLICATION_BROKEN).and(below(Metric.SAFE_WAL_BYTES, 1))),
            Hold.NONE,
            "The next checkpoint may invalidate the slot"),

    DISK_FULL_IN_A_DAY(
            WARNING,
            below(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.INVESTIGATE.seconds()),
            Hold.TWO_SAMPLES,
            "The WAL disk will be full within a day"),
    DISK_FULL_IN_HOURS(
            PAGE,
            below(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.ACT.seconds()),
            Hold.TWO_SAMPLES,
            "The WAL disk will be full within four hours"),

    DISK_NEARLY_FULL(
            PAGE, below(Metric.DISK_ROOM_RATIO, 0.05), Hold.MINUTE, "The WAL disk has less than 5% free space"),
    SLOT_LOST_IN_HOURS(
            WARNING,
            below(Metric.LOST_ETA_SECONDS, 14_400),
            Hold.TWO_SAMPLES,
            "The slot will be invalidated within four hours"),
    SLOT_LOST_SOON(
            PAGE,
            below(Metric.LOST_ETA_SECONDS, 3_600),
            Hold.TWO_SAMPLES,
            "The slot will be invalidated within an hour"),
    RETAINED_MUCH(
            WARNING,
            above(Metric.RETAINED_RATIO, 0.25)
                    .or(above(Metric.RETAINED_BYTES, 10e9))
                    .or(atLeast(Metric.RETENTION_LEVEL, Retention.Level.COSTLY.metric())),
            Hold.HALF_MINUTE,
            "The slot's WAL retention is high"),
    RETAINED_TOO_MUCH(
            PAGE,
            above(Metric.RETAINED_RATIO, 0.5)
                    .or(above(Metric.RETAINED_BYTES, 50e9).and(is(Metric.DISK_KNOWN, 0)))
                    .or(atLeast(Metric.RETENTION_LEVEL, Retention.Level.CRITICAL.metric())),
            Hold.MINUTE,
            "The slot's WAL retention is critical"),
    WAL_HELD_MUCH(
            WARNING,
            above(Metric.WAL_HELD_BY_OTHERS_RATIO, 0.25)
                    .or(above(Metric.WAL_HELD_BY_OTHERS_BYTES, 10e9).and(is(Metric.DISK_KNOWN, 0)))
                    .or(atLeast(Metric.WAL_HELD_BY_OTHERS_LEVEL, Retention.Level.COSTLY.metric())),
            Hold.HALF_MINUTE,
            "WAL retention by other slots or the archiver is high"),
    WAL_HELD_TOO_MUCH(
            PAGE,
            above(Metric.WAL_HELD_BY_OTHERS_RATIO, 0.5)
                    .or(above(Metric.WAL_HELD_BY_OTHERS_BYTES, 50e9).and(is(Metric.DISK_KNOWN, 0)))
                    .or(atLeast(Metric.WAL_HELD_BY_OTHERS_LEVEL, Retention.Level.CRITICAL.metric())),
            Hold.MINUTE,
            "WAL retention by other slots or the archiver is critical"),

    SLOT_INACTIVE(WARNING, unread(), Hold.MINUTES_2, "The slot is inactive"),
    SLOT_INACTIVE_LONG(PAGE, unread().unless(discovered()), Hold.MINUTES_10, "The slot remains inactive"),
    STALLED_DOWNSTREAM(WARNING, state(SlotState.STALLED_DOWNSTREAM), Hold.MINUTE, "The slot's client is stalled"),
    STALLED_DOWNSTREAM_LONG(
            PAGE,
            state(SlotState.STALLED_DOWNSTREAM).unless(discovered()),
            Hold.MINUTES_10,
            "The connector remains stalled"),
    HUNG_CLIENT(
            WARNING, state(SlotState.HUNG_CLIENT), Hold.NONE, "The replication client is connected but unresponsive"),
    BLOCKED_BY_STANDBY(
            PAGE, state(SlotState.BLOCKED_BY_STANDBY), Hold.MINUTE, "The connector is waiting for a standby"),
    HELD_BY_TRANSACTION(
            WARNING,
            state(SlotState.HELD_BY_TRANSACTION)
                    .and(above(Metric.HELD_BEFORE_CONFIRM_BYTES, 1e9).or(above(Metric.RETAINED_RATIO, 0.1))),
            Hold.MINUTES_5,
            "An open transaction is retaining WAL"),
    HEARTBEAT_OLD(WARNING, above(Metric.HEARTBEAT_OVERDUE_SECONDS, 60), Hold.NONE, "A heartbeat is a minute overdue"),
    HEARTBEAT_DEAD(
            PAGE, above(Metric.HEARTBEAT_OVERDUE_SECONDS, 300), Hold.NONE, "A heartbeat is five minutes overdue"),
    LAG_HIGH(WARNING, above(Metric.LAG_SECONDS, 60), Hold.MINUTES_5, "Delivery lag is high"),
    LAG_VERY_HIGH(
            PAGE, above(Metric.LAG_SECONDS, 900).unless(discovered()), Hold.NONE, "Delivery lag exceeds 15 minutes"),
    SPILL_STORM(
            WARNING,
            above(Metric.SPILLED_RECENTLY_BYTES, 1e9).or(above(Metric.SPILL_ON_DISK_BYTES, 5e9)),
            Hold.NONE,
            "Logical decoding is spilling heavily to disk"),
    CATALOG_XMIN_OLD(
            WARNING,
            above(Metric.OLDEST_XMIN_AGE_TRANSACTIONS, VacuumHorizon.OLD),
            Hold.MINUTE,
            "The slot is blocking VACUUM"),
    CATALOG_XMIN_VERY_OLD(
            PAGE,
            above(Metric.OLDEST_XMIN_AGE_TRANSACTIONS, VacuumHorizon.VERY_OLD),
            Hold.MINUTE,
            "The slot risks transaction ID wraparound"),

    TASK_FAILED(WARNING, above(Metric.CONNECTOR_FAILED_TASKS, 0), Hold.NONE, "A task has FAILED"),
    TASK_FAILS_AGAIN(
            PAGE,
            above(Metric.CONNECTOR_FAILED_TASKS, 0).and(atLeast(Metric.CONNECTOR_RESTARTS_RECENTLY, 3)),
            Hold.NONE,
            "A task is failing repeatedly"),
    READER_MISSING(PAGE, is(Metric.READER_MISSING, 1), Hold.MINUTES_2, "No task reads the slot"),
    RECOVERY_SERVICE_GONE(
            WARNING, is(Metric.RECOVERY_SERVICE_UP, 0), Hold.MINUTES_2, "Unattended recovery is not running"),
    FAILOVER_NOT_READY(WARNING, is(Metric.FAILOVER_READY, 0), Hold.MINUTES_5, "The slot would not survive a failover"),
    DEAD_LETTERS(WARNING, above(Metric.DEAD_LETTERS_RECENTLY, 0), Hold.NONE, "Rows went to the dead-letter topic"),
    DEAD_LETTERS_MANY(PAGE, above(Metric.DEAD_LETTERS_RECENTLY, 100), Hold.NONE, "The dead-letter rate is high"),
    DEAD_LETTERS_UNRESOLVED(
            WARNING, above(Metric.DEAD_LETTERS_UNRESOLVED, 0), Hold.MINUTES_10, "Dead letters are unresolved"),
    AGGREGATES_HELD(WARNING, above(Metric.HELD_AGGREGATES, 0), Hold.MINUTES_5, "Aggregates wait for a dead letter"),
    AGGREGATES_HELD_LONG(PAGE, above(Metric.HELD_AGGREGATES, 0), Hold.HOUR, "Aggregates have been held for an hour"),
    CONSUMER_STALLED(
            WARNING,
            above(Metric.CONSUMER_STALLED_SECONDS, 30),
            Hold.MINUTES_5,
            "Events wait for a consumer group that has stopped"),
    INBOX_PARKED(WARNING, above(Metric.INBOX_PARKED_MESSAGES, 0), Hold.NONE, "A consumer has parked messages"),
    INBOX_OVERDUE(WARNING, above(Metric.INBOX_WAIT_SECONDS, 900), Hold.NONE, "An inbox message has waited too long"),
    PARTITIONS_SHORT(
            WARNING,
            below(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO, 0.7),
            Hold.MINUTES_5,
            "Future outbox partitions are not being created"),
    PARTITIONS_END_SOON(
            PAGE,
            below(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO, 0.3),
            Hold.MINUTE,
            "Inserts will soon fail because the outbox is running out of partitions"),
    RELAY_LATE(
            WARNING,
            above(Metric.RELAY_OLDEST_EVENT_SECONDS, 60).or(is(Metric.RELAY_BACKLOG_KNOWN, 0)),
            Hold.MINUTE,
            "The polling relay is lagging"),
    RELAY_VERY_LATE(
            PAGE,
            above(Metric.RELAY_OLDEST_EVENT_SECONDS, 300).or(above(Metric.RELAY_LOST_TOPICS, 0)),
            Hold.MINUTE,
            "Events have waited five minutes for the polling relay, or Kafka has lost them"),
    EVENTS_MISSING(PAGE, above(Metric.AUDIT_MISSING_EVENTS, 0), Hold.NONE, "Committed events are missing from Kafka"),
    EVENTS_DUPLICATED(
            WARNING,
            above(Metric.AUDIT_DUPLICATED_EVENTS, 0),
            Hold.NONE,
            "Events were duplicated despite exactly-once delivery"),
    // The one-hour delay lets the audit catch up after the monitor was down.
    AUDIT_STALLED(WARNING, is(Metric.AUDIT_STALLED, 1), Hold.HOUR, "The delivery audit has stalled"),
    EVENTS_OWED(WARNING, is(Metric.OWES_EVENTS, 1), Hold.MINUTES_5, "Events may be missing and a replay is pending"),
    UPKEEP_FAILING(WARNING, is(Metric.UPKEEP_FAILING, 1), Hold.MINUTES_5, "Outbox maintenance is failing"),
    ARCHIVER_FAILING(
            WARNING,
            is(Metric.ARCHIVER_FAILING, 1).and(above(Metric.ARCHIVE_READY_SEGMENTS, 10)),
            Hold.MINUTES_5,
            "WAL archiving is failing and retaining WAL"),
    PREFLIGHT(WARNING, above(Metric.PREFLIGHT_FINDINGS, 0), Hold.HOUR, "The configuration has risky settings"),
    DATABASE_UNREADABLE(PAGE, is(Metric.DATABASE_UP, 0), Hold.MINUTE, "The database cannot be read"),
    KAFKA_UNREADABLE(PAGE, is(Metric.KAFKA_UP, 0), Hold.MINUTES_2, "The monitor cannot reach Kafka"),
    CONNECT_UNREADABLE(WARNING, is(Metric.CONNECT_UP, 0), Hold.MINUTES_2, "Kafka Connect cannot be read");

    private static final class Hold {
        static final Duration NONE = Duration.ZERO;
        static final Duration TWO_SAMPLES = Duration.ofSeconds(5);
        static final Duration HALF_MINUTE = Duration.ofSeconds(30);
        static final Duration MINUTE = Duration.ofMinutes(1);
        static final Duration MINUTES_2 = Duration.ofMinutes(2);
        static final Duration MINUTES_5 = Duration.ofMinutes(5);
        static final Duration MINUTES_10 = Duration.ofMinutes(10);
        static final Duration HOUR = Duration.ofHours(1);
    }

    private final Severity severity;
    private final Condition condition;
    private final Duration hold;
    private final String summary;

    AlertRule(Severity severity, Condition condition, Duration hold, String summary) {
        this.severity = severity;
        this.condition = condition;
        this.hold = hold;
        this.summary = summary;
    }

    /** The condition that the slot is inactive, even if its state shows a broken publication instead. */
    private static Condition unread() {
        return state(SlotState.INACTIVE).or(state(SlotState.PUBLICATION_BROKEN).and(is(Metric.ACTIVE, 0)));
    }

    /** Nothing says that a discovered slot is still needed, so only its WAL pages. */
    private static Condition discovered() {
        return is(Metric.DISCOVERED, 1);
    }

    public static Set<String> names() {
        return Arrays.stream(values()).map(AlertRule::alertName).collect(Collectors.toUnmodifiableSet());
    }

    public String alertName() {
        return "Outbox"
                + Arrays.stream(name().split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
    }

    /** The rule's section in the runbook. */
    public String anchor() {
        return alertName().toLowerCase(Locale.ROOT);
    }

    public Severity severity() {
        return severity;
    }

    public Condition condition() {
        return condition;
    }

    /** Holds while the rule's subject cannot be read. A firing alert then keeps firing, in Prometheus too. */
    public Optional<Condition> unknown() {
        return switch (condition.of()) {
            case SLOT -> Optional.of(state(SlotState.UNKNOWN));
            case DATABASE -> Optional.of(is(Metric.DATABASE_UP, 0));
            case CONNECTOR -> Optional.of(is(Metric.CONNECT_UP, 0));
            case GROUP -> Optional.of(is(Metric.KAFKA_UP, 0));
            default -> Optional.empty();
        };
    }

    public Set<Metric> metrics() {
        return condition.metrics();
    }

    public boolean isForecast() {
        return metrics().contains(Metric.LOST_ETA_SECONDS) || metrics().contains(Metric.DISK_FULL_ETA_SECONDS);
    }

    public boolean isAboutServerWal() {
        return Stream.of(
                        Metric.DISK_FULL_ETA_SECONDS,
                        Metric.DISK_ROOM_RATIO,
                        Metric.ARCHIVER_FAILING,
                        Metric.WAL_HELD_BY_OTHERS_BYTES,
                        Metric.CHECKPOINT_BLOCKED)
                .anyMatch(metrics()::contains);
    }

    /** How long the condition has to hold. */
    public Duration hold() {
        return hold;
    }

    /** What is wrong, in one sentence without a full stop. */
    public String summary() {
        return summary;
    }
}
