package io.outboxcdc.health.alert;

import java.util.List;

/**
 * What several alert rules have in common: they need the same remedy. Causes come before their symptoms. This table drives the
 * incidents, and generates the inhibition rules for Alertmanager. The state file stores these names.
 */
public enum Fault {
    SLOT_LOSS(Concern.DELIVERY),
    OFFSET_AHEAD(Concern.DELIVERY),
    PUBLICATION(Concern.DELIVERY),
    DATABASE_OUTAGE(Concern.DELIVERY),
    KAFKA_OUTAGE(Concern.DELIVERY),
    CONNECT_OUTAGE(Concern.DELIVERY),
    MISSING_EVENTS(Concern.DELIVERY),
    STANDBY(Concern.DELIVERY),
    FAILED_TASK(Concern.DELIVERY),
    CRITICAL_RETENTION(Concern.DELIVERY),
    WRAPAROUND(Concern.DELIVERY),
    SLOT_LIMIT(Concern.DELIVERY),
    STALL(Concern.DELIVERY),
    RETENTION(Concern.DELIVERY),
    DELAYED_COMMITS(Concern.COMMITS),
    DISK_EMERGENCY(Concern.WAL_DISK),
    BLOCKED_CHECKPOINT(Concern.WAL_DISK),
    DISK_FORECAST(Concern.WAL_DISK),
    ARCHIVER(Concern.WAL_DISK),
    OTHER_HOLDER(Concern.WAL_DISK),
    LONG_HELD_AGGREGATES(Concern.DEAD_LETTERS),
    NEW_DEAD_LETTERS(Concern.DEAD_LETTERS),
    HELD_AGGREGATES(Concern.DEAD_LETTERS),
    OLD_DEAD_LETTERS(Concern.DEAD_LETTERS),
    PARTITIONS(Concern.MAINTENANCE),
    MAINTENANCE(Concern.MAINTENANCE),
    RELAY(Concern.RELAY),
    CONSUMER(Concern.CONSUMERS),
    DUPLICATES(Concern.AUDIT),
    STALLED_AUDIT(Concern.AUDIT),
    SPILL(Concern.DECODING),
    SETTINGS(Concern.SETUP),
    RECOVERY_SERVICE(Concern.RECOVERY_SERVICE);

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

    private final Concern concern;

    Fault(Concern concern) {
        this.concern = concern;
    }

    public Concern concern() {
        return concern;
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
    public boolean isSecondary() {
        return isSymptom() || this == FAILED_TASK;
    }

    /** Whether it says that the WAL disk fills, whatever holds the WAL. */
    public boolean isFillingDisk() {
        return this == DISK_EMERGENCY || this == DISK_FORECAST;
    }

    public boolean isOutage() {
        return this == DATABASE_OUTAGE || this == KAFKA_OUTAGE || this == CONNECT_OUTAGE;
    }

    public boolean losesEvents() {
        return this == SLOT_LOSS || this == OFFSET_AHEAD || this == PUBLICATION || this == MISSING_EVENTS;
    }
}
