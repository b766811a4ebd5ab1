package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The alert rules that need the same remedy, causes before their symptoms. This table drives the incidents, and generates the
 * inhibition rules for Alertmanager. A fault lists its pages first, in the order in which they usually fire.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of
public enum Fault {
    SLOT_LOSS(Concern.DELIVERY, AlertRule.SLOT_LOST, AlertRule.SLOT_MISSING, AlertRule.OFFSET_GAP),
    OFFSET_AHEAD(Concern.DELIVERY, AlertRule.OFFSET_AHEAD),
    PUBLICATION(Concern.DELIVERY, AlertRule.PUBLICATION_BROKEN),
    DATABASE_OUTAGE(Concern.DELIVERY, AlertRule.DATABASE_UNREADABLE),
    KAFKA_OUTAGE(Concern.DELIVERY, AlertRule.KAFKA_UNREADABLE),
    CONNECT_OUTAGE(Concern.DELIVERY, AlertRule.CONNECT_UNREADABLE),
    MISSING_EVENTS(Concern.DELIVERY, AlertRule.EVENTS_MISSING, AlertRule.EVENTS_OWED),
    STANDBY(Concern.DELIVERY, AlertRule.BLOCKED_BY_STANDBY),
    FAILED_TASK(Concern.DELIVERY, AlertRule.TASK_FAILED),
    CRITICAL_RETENTION(Concern.DELIVERY, AlertRule.RETAINED_TOO_MUCH),
    WRAPAROUND(Concern.DELIVERY, AlertRule.CATALOG_XMIN_VERY_OLD),
    SLOT_LIMIT(Concern.DELIVERY, AlertRule.SLOT_LOST_SOON, AlertRule.SLOT_UNRESERVED),
    STALL(
            Concern.DELIVERY,
            AlertRule.READER_MISSING,
            AlertRule.TASK_FAILS_AGAIN,
            AlertRule.HEARTBEAT_DEAD,
            AlertRule.SLOT_INACTIVE_LONG,
            AlertRule.STALLED_DOWNSTREAM_LONG,
            AlertRule.LAG_VERY_HIGH,
            AlertRule.HUNG_CLIENT,
            AlertRule.HEARTBEAT_OLD,
            AlertRule.STALLED_DOWNSTREAM,
            AlertRule.SLOT_INACTIVE,
            AlertRule.LAG_HIGH),
    RETENTION(
            Concern.DELIVERY,
            AlertRule.SLOT_LOST_IN_HOURS,
            AlertRule.RETAINED_MUCH,
            AlertRule.HELD_BY_TRANSACTION,
            AlertRule.CATALOG_XMIN_OLD),
    DELAYED_COMMITS(Concern.COMMITS, AlertRule.COMMITS_DELAYED),
    DISK_EMERGENCY(Concern.WAL_DISK, AlertRule.DISK_FULL_IN_MINUTES, AlertRule.DISK_NEARLY_FULL),
    BLOCKED_CHECKPOINT(Concern.WAL_DISK, AlertRule.CHECKPOINT_BLOCKED),
    DISK_FORECAST(Concern.WAL_DISK, AlertRule.DISK_FULL_IN_HOURS, AlertRule.DISK_FULL_IN_A_DAY),
    ARCHIVER(Concern.WAL_DISK, AlertRule.ARCHIVER_FAILING),
    OTHER_HOLDER(Concern.WAL_DISK, AlertRule.WAL_HELD_TOO_MUCH, AlertRule.WAL_HELD_MUCH),
    LONG_HELD_AGGREGATES(Concern.DEAD_LETTERS, AlertRule.AGGREGATES_HELD_LONG),
    NEW_DEAD_LETTERS(Concern.DEAD_LETTERS, AlertRule.DEAD_LETTERS_MANY, AlertRule.DEAD_LETTERS),
    HELD_AGGREGATES(Concern.DEAD_LETTERS, AlertRule.AGGREGATES_HELD),
    OLD_DEAD_LETTERS(Concern.DEAD_LETTERS, AlertRule.DEAD_LETTERS_UNRESOLVED),
    PARTITIONS(Concern.MAINTENANCE, AlertRule.PARTITIONS_END_SOON, AlertRule.PARTITIONS_SHORT),
    MAINTENANCE(Concern.MAINTENANCE, AlertRule.UPKEEP_FAILING),
    RELAY(Concern.RELAY, AlertRule.RELAY_VERY_LATE, AlertRule.RELAY_LATE),
    CONSUMER(Concern.CONSUMERS, AlertRule.CONSUMER_STALLED, AlertRule.INBOX_PARKED, AlertRule.INBOX_OVERDUE),
    DUPLICATES(Concern.AUDIT, AlertRule.EVENTS_DUPLICATED),
    STALLED_AUDIT(Concern.AUDIT, AlertRule.AUDIT_STALLED),
    SPILL(Concern.DECODING, AlertRule.SPILL_STORM),
    SETTINGS(Concern.SETUP, AlertRule.PREFLIGHT, AlertRule.FAILOVER_NOT_READY),
    RECOVERY_SERVICE(Concern.RECOVERY_SERVICE, AlertRule.RECOVERY_SERVICE_GONE);

    /** A subject has one incident per concern, so that an old dead letter neither hides an outage nor keeps it open. */
    public enum Concern {
        DELIVERY,
        COMMITS,
        WAL_DISK,
        DEAD_LETTERS,
        MAINTENANCE,
        RELAY,
        CONSUMERS,
        AUDIT,
        DECODING,
        SETUP,
        RECOVERY_SERVICE
    }

    private static final Map<AlertRule, Fault> BY_RULE = new EnumMap<>(AlertRule.class);

    static {
        for (Fault fault : values()) {
            fault.rules.forEach(rule -> BY_RULE.put(rule, fault));
        }
    }

    private final Concern concern;
    private final List<AlertRule> rules;

    Fault(Concern concern, AlertRule... rules) {
        this.concern = concern;
        this.rules = List.of(rules);
    }

    public static Fault of(AlertRule rule) {
        return Objects.requireNonNull(BY_RULE.get(rule), rule.name());
    }

    public Concern concern() {
        return concern;
    }

    public List<AlertRule> rules() {
        return rules;
    }

    /** The faults that follow from this one, and need no notification beside it. */
    public List<Fault> explains() {
        return switch (this) {
            case SLOT_LOSS -> List.of(MISSING_EVENTS, FAILED_TASK, SLOT_LIMIT, STALL, RETENTION);
            case KAFKA_OUTAGE -> List.of(CONNECT_OUTAGE, FAILED_TASK, STALL, RETENTION);
            case DATABASE_OUTAGE -> List.of(FAILED_TASK, STALL, RETENTION);
            case CONNECT_OUTAGE, STANDBY, FAILED_TASK -> List.of(STALL, RETENTION);
            case CRITICAL_RETENTION, SLOT_LIMIT, STALL -> List.of(RETENTION);
            case DISK_EMERGENCY -> List.of(DISK_FORECAST, OTHER_HOLDER);
            case NEW_DEAD_LETTERS -> List.of(OLD_DEAD_LETTERS);
            default -> List.of();
        };
    }

    /** Whether its alerts fire one after another for a single cause, and can outlast that cause. */
    public boolean isSymptom() {
        return this == SLOT_LIMIT || this == STALL || this == RETENTION;
    }

    /** Whether an outage can cause it, on all shards and again at each retry. */
    boolean isSecondary() {
        return isSymptom() || this == FAILED_TASK;
    }

    /** Whether it says that the WAL disk fills, whatever holds the WAL. */
    boolean isFillingDisk() {
        return this == DISK_EMERGENCY || this == DISK_FORECAST;
    }

    boolean isOutage() {
        return this == DATABASE_OUTAGE || this == KAFKA_OUTAGE || this == CONNECT_OUTAGE;
    }

    public boolean losesEvents() {
        return this == SLOT_LOSS || this == OFFSET_AHEAD || this == PUBLICATION || this == MISSING_EVENTS;
    }
}
