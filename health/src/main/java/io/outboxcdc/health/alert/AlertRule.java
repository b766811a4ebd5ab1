package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import static io.outboxcdc.health.alert.Condition.above;
import static io.outboxcdc.health.alert.Condition.atLeast;
import static io.outboxcdc.health.alert.Condition.below;
import static io.outboxcdc.health.alert.Condition.is;
import static io.outboxcdc.health.alert.Condition.state;
import static io.outboxcdc.health.alert.Diagnosis.finding;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

/**
 * Declares each alert once: its severity, fault, summary and condition, how long that must hold, its effect on the verdict, and its
 * text. The most urgent of each severity comes first. All forecasts must hold equally long, so that a warning never follows its page.
 */
@SuppressWarnings("ImmutableEnumChecker") // a declaration does not change once its constant has it
public enum AlertRule {
    DISK_FULL_IN_MINUTES(page(Fault.DISK_EMERGENCY, "The WAL disk will be full within 45 minutes")
            .forecast(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.EMERGENCY.seconds())
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    CHECKPOINT_BLOCKED(page(Fault.BLOCKED_CHECKPOINT, "Checkpoints are blocked, so no WAL is removed")
            .when(is(Metric.CHECKPOINT_BLOCKED, 1), ofMinutes(1))
            .ofServer(ServerAlert::blockedCheckpoint, _ -> "The checkpointer no longer waits for a slot.")),
    COMMITS_DELAYED(page(Fault.DELAYED_COMMITS, "Commits wait for a replication client")
            .when(is(Metric.COMMITS_DELAYED, 1), ofMinutes(1))
            .ofServer(
                    ServerAlert::delayedCommits, _ -> "Commits no longer wait for a connector or an absent standby.")),
    SLOT_MISSING(page(Fault.SLOT_LOSS, "The slot does not exist").when(state(SlotState.MISSING))),
    SLOT_LOST(page(Fault.SLOT_LOSS, "The slot has been invalidated").when(state(SlotState.LOST))),
    OFFSET_GAP(page(Fault.SLOT_LOSS, "Events between the stored offset and the slot were skipped")
            .when(above(Metric.OFFSET_GAP_BYTES, 0))),
    OFFSET_AHEAD(page(Fault.OFFSET_AHEAD, "The stored offset is ahead of what the connector has read from this server")
            .when(above(Metric.OFFSET_AHEAD_BYTES, 0)
                    .or(above(Metric.SKIPPED_BYTES, 0))
                    .or(is(Metric.SERVER_CHANGED, 1)))
            .ofSlot(SlotAlert::skippedWal)),
    PUBLICATION_BROKEN(
            page(Fault.PUBLICATION, "Outbox rows do not reach the connector").when(is(Metric.PUBLICATION_INTACT, 0))),
    SLOT_UNRESERVED(page(Fault.SLOT_LIMIT, "The next checkpoint may invalidate the slot")
            .when(state(SlotState.UNRESERVED)
                    .or(state(SlotState.PUBLICATION_BROKEN).and(below(Metric.SAFE_WAL_BYTES, 1))))),
    DISK_FULL_IN_A_DAY(warning(Fault.DISK_FORECAST, "The WAL disk will be full within a day")
            .forecast(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.INVESTIGATE.seconds())
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    DISK_FULL_IN_HOURS(page(Fault.DISK_FORECAST, "The WAL disk will be full within four hours")
            .forecast(Metric.DISK_FULL_ETA_SECONDS, EscalationPolicy.ACT.seconds())
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    DISK_NEARLY_FULL(page(Fault.DISK_EMERGENCY, "The WAL disk has less than 5% free space")
            .when(below(Metric.DISK_ROOM_RATIO, 0.05), ofMinutes(1))
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    SLOT_LOST_IN_HOURS(warning(Fault.RETENTION, "The slot will be invalidated within four hours")
            .forecast(Metric.LOST_ETA_SECONDS, 14_400)
            .ofSlot(SlotAlert::nearLimit)),
    SLOT_LOST_SOON(page(Fault.SLOT_LIMIT, "The slot will be invalidated within an hour")
            .forecast(Metric.LOST_ETA_SECONDS, 3_600)
            .ofSlot(SlotAlert::nearLimit)),
    RETAINED_MUCH(warning(Fault.RETENTION, "The slot's WAL retention is high")
            .when(
                    above(Metric.RETAINED_RATIO, 0.25)
                            .or(above(Metric.RETAINED_BYTES, 10e9))
                            .or(atLeast(Metric.RETENTION_LEVEL, Retention.Level.COSTLY.metric())),
                    ofSeconds(30))),
    RETAINED_TOO_MUCH(page(Fault.CRITICAL_RETENTION, "The slot's WAL retention is critical")
            .when(
                    above(Metric.RETAINED_RATIO, 0.5)
                            .or(above(Metric.RETAINED_BYTES, 50e9).and(is(Metric.DISK_KNOWN, 0)))
                            .or(atLeast(Metric.RETENTION_LEVEL, Retention.Level.CRITICAL.metric())),
                    ofMinutes(1))),
    WAL_HELD_MUCH(warning(Fault.OTHER_HOLDER, "WAL retention by other slots or the archiver is high")
            .when(heldByOthers(0.25, 10e9, Retention.Level.COSTLY), ofSeconds(30))
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    WAL_HELD_TOO_MUCH(page(Fault.OTHER_HOLDER, "WAL retention by other slots or the archiver is critical")
            .when(heldByOthers(0.5, 50e9, Retention.Level.CRITICAL), ofMinutes(1))
            .ofServer(ServerAlert::wal, ServerAlert::diskNow)),
    SLOT_INACTIVE(warning(Fault.STALL, "The slot is inactive").when(unread(), ofMinutes(2))),
    SLOT_INACTIVE_LONG(page(Fault.STALL, "The slot remains inactive")
            .when(unread().unless(discovered()), ofMinutes(10))
            .counts(Effect.ONCE_FIRING)),
    STALLED_DOWNSTREAM(warning(Fault.STALL, "The slot's client is stalled")
            .when(state(SlotState.STALLED_DOWNSTREAM), ofMinutes(1))),
    STALLED_DOWNSTREAM_LONG(page(Fault.STALL, "The connector remains stalled")
            .when(state(SlotState.STALLED_DOWNSTREAM).unless(discovered()), ofMinutes(10))
            .counts(Effect.ONCE_FIRING)),
    HUNG_CLIENT(warning(Fault.STALL, "The replication client is connected but unresponsive")
            .when(state(SlotState.HUNG_CLIENT))),
    BLOCKED_BY_STANDBY(page(Fault.STANDBY, "The connector is waiting for a standby")
            .when(state(SlotState.BLOCKED_BY_STANDBY), ofMinutes(1))),
    HELD_BY_TRANSACTION(warning(Fault.RETENTION, "An open transaction is retaining WAL")
            .when(
                    state(SlotState.HELD_BY_TRANSACTION)
                            .and(above(Metric.HELD_BEFORE_CONFIRM_BYTES, 1e9).or(above(Metric.RETAINED_RATIO, 0.1))),
                    ofMinutes(5))),
    HEARTBEAT_OLD(warning(Fault.STALL, "A heartbeat is a minute overdue")
            .when(above(Metric.HEARTBEAT_OVERDUE_SECONDS, 60))
            .ofSlot(SlotAlert::lateHeartbeat)),
    HEARTBEAT_DEAD(page(Fault.STALL, "A heartbeat is five minutes overdue")
            .when(above(Metric.HEARTBEAT_OVERDUE_SECONDS, 300))
            .ofSlot(SlotAlert::lateHeartbeat)),
    LAG_HIGH(warning(Fault.STALL, "Delivery lag is high")
            .when(above(Metric.LAG_SECONDS, 60), ofMinutes(5))
            .ofSlot(SlotAlert::lag)),
    LAG_VERY_HIGH(page(Fault.STALL, "Delivery lag exceeds 15 minutes")
            .when(above(Metric.LAG_SECONDS, 900).unless(discovered()))
            .ofSlot(SlotAlert::lag)),
    SPILL_STORM(warning(Fault.SPILL, "Logical decoding is spilling heavily to disk")
            .when(above(Metric.SPILLED_RECENTLY_BYTES, 1e9).or(above(Metric.SPILL_ON_DISK_BYTES, 5e9)))
            .ofSlot(alert -> alert.spill().step("Raise logical_decoding_work_mem, or use smaller transactions."))),
    CATALOG_XMIN_OLD(warning(Fault.RETENTION, "The slot is blocking VACUUM")
            .when(above(Metric.OLDEST_XMIN_AGE_TRANSACTIONS, VacuumHorizon.OLD), ofMinutes(1))
            .says(SlotAlert::blockedVacuum)),
    CATALOG_XMIN_VERY_OLD(page(Fault.WRAPAROUND, "The slot risks transaction ID wraparound")
            .when(above(Metric.OLDEST_XMIN_AGE_TRANSACTIONS, VacuumHorizon.VERY_OLD), ofMinutes(1))
            .says(SlotAlert::blockedVacuum)),
    TASK_FAILED(warning(Fault.FAILED_TASK, "A task has FAILED")
            .when(above(Metric.CONNECTOR_FAILED_TASKS, 0))
            .ofCluster(ClusterAlert::failedTask)),
    TASK_FAILS_AGAIN(page(Fault.STALL, "A task is failing repeatedly")
            .when(above(Metric.CONNECTOR_FAILED_TASKS, 0).and(atLeast(Metric.CONNECTOR_RESTARTS_RECENTLY, 3)))
            .ofCluster(ClusterAlert::failedTask)),
    READER_MISSING(page(Fault.STALL, "No task reads the slot")
            .when(is(Metric.READER_MISSING, 1), ofMinutes(2))
            .counts(Effect.ONCE_FIRING)),
    RECOVERY_SERVICE_GONE(warning(Fault.RECOVERY_SERVICE, "Unattended recovery is not running")
            .when(is(Metric.RECOVERY_SERVICE_UP, 0), ofMinutes(2))
            .counts(Effect.ONCE_FIRING)
            .ofSlot(_ -> finding("A lost slot would not be recovered.")
                    .step("Check the monitor's recovery login, or start outboxctl slot recover --watch again."))),
    FAILOVER_NOT_READY(warning(Fault.SETTINGS, "The slot would not survive a failover")
            .when(is(Metric.FAILOVER_READY, 0), ofMinutes(5))
            .ofSlot(SlotAlert::failover)),
    DEAD_LETTERS(warning(Fault.NEW_DEAD_LETTERS, "Rows went to the dead-letter topic")
            .when(above(Metric.DEAD_LETTERS_RECENTLY, 0))
            .counts(Effect.NONE)
            .ofSlot(SlotAlert::newLetters)),
    DEAD_LETTERS_MANY(page(Fault.NEW_DEAD_LETTERS, "The dead-letter rate is high")
            .when(above(Metric.DEAD_LETTERS_RECENTLY, 100))
            .counts(Effect.ONCE_FIRING)
            .ofSlot(SlotAlert::newLetters)),
    DEAD_LETTERS_UNRESOLVED(warning(Fault.OLD_DEAD_LETTERS, "Dead letters are unresolved")
            .when(above(Metric.DEAD_LETTERS_UNRESOLVED, 0), ofMinutes(10))
            .counts(Effect.NONE)
            .ofSlot(alert -> alert.letters(alert.count("letter") + " to redrive or discard."))),
    AGGREGATES_HELD(warning(Fault.HELD_AGGREGATES, "Aggregates wait for a dead letter")
            .when(above(Metric.HELD_AGGREGATES, 0), ofMinutes(5))
            .counts(Effect.NONE)
            .ofSlot(SlotAlert::heldAggregates)),
    AGGREGATES_HELD_LONG(page(Fault.LONG_HELD_AGGREGATES, "Aggregates have been held for an hour")
            .when(above(Metric.HELD_AGGREGATES, 0), ofHours(1))
            .counts(Effect.NONE)
            .ofSlot(SlotAlert::heldAggregates)),
    CONSUMER_STALLED(warning(Fault.CONSUMER, "Events wait for a consumer group that has stopped")
            .when(above(Metric.CONSUMER_STALLED_SECONDS, 30), ofMinutes(5))
            .counts(Effect.ONCE_FIRING)
            .ofCluster(alert -> finding(alert.lag()).step("Check that its application is running, then its log."))),
    INBOX_PARKED(warning(Fault.CONSUMER, "A consumer has parked messages")
            .when(above(Metric.INBOX_PARKED_MESSAGES, 0))
            .counts(Effect.NONE)
            .ofServer(ServerAlert::parkedMessages, _ -> "No message is parked now.")),
    INBOX_OVERDUE(warning(Fault.CONSUMER, "An inbox message has waited too long")
            .when(above(Metric.INBOX_WAIT_SECONDS, 900))
            .counts(Effect.NONE)
            .ofServer(
                    _ -> finding("Its handler keeps failing, its key is blocked, or its consumer is stopped or slow.")
                            .step("Run outboxctl inbox list --include-retrying."),
                    _ -> "No inbox message is overdue now.")),
    PARTITIONS_SHORT(warning(Fault.PARTITIONS, "Future outbox partitions are not being created")
            .when(below(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO, 0.7), ofMinutes(5))
            .ofSlot(SlotAlert::partitions)),
    PARTITIONS_END_SOON(page(Fault.PARTITIONS, "Inserts will soon fail because the outbox is running out of partitions")
            .when(below(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO, 0.3), ofMinutes(1))
            .ofSlot(SlotAlert::partitions)),
    RELAY_LATE(warning(Fault.RELAY, "The polling relay is lagging")
            .when(above(Metric.RELAY_OLDEST_EVENT_SECONDS, 60).or(is(Metric.RELAY_BACKLOG_KNOWN, 0)), ofMinutes(1))
            .counts(Effect.NONE)
            .ofServer(ServerAlert::relay, ServerAlert::relayNow)),
    RELAY_VERY_LATE(page(Fault.RELAY, "Events have waited five minutes for the polling relay, or Kafka has lost them")
            .when(above(Metric.RELAY_OLDEST_EVENT_SECONDS, 300).or(above(Metric.RELAY_LOST_TOPICS, 0)), ofMinutes(1))
            .ofServer(ServerAlert::relay, ServerAlert::relayNow)),
    EVENTS_MISSING(page(Fault.MISSING_EVENTS, "Committed events are missing from Kafka")
            .when(above(Metric.AUDIT_MISSING_EVENTS, 0))
            .ofSlot(SlotAlert::missingEvents)),
    EVENTS_DUPLICATED(warning(Fault.DUPLICATES, "Events were duplicated despite exactly-once delivery")
            .when(above(Metric.AUDIT_DUPLICATED_EVENTS, 0))
            .ofSlot(SlotAlert::duplicatedEvents)),
    // The one-hour delay lets the audit catch up after the monitor was down.
    AUDIT_STALLED(warning(Fault.STALLED_AUDIT, "The delivery audit has stalled")
            .when(is(Metric.AUDIT_STALLED, 1), ofHours(1))
            .counts(Effect.ONCE_FIRING)
            .ofSlot(SlotAlert::stalledAudit)),
    EVENTS_OWED(warning(Fault.MISSING_EVENTS, "Events may be missing and a replay is pending")
            .when(is(Metric.OWES_EVENTS, 1), ofMinutes(5))
            .ofSlot(SlotAlert::pendingReplay)),
    UPKEEP_FAILING(warning(Fault.MAINTENANCE, "Outbox maintenance is failing")
            .when(is(Metric.UPKEEP_FAILING, 1), ofMinutes(5))
            .ofServer(ServerAlert::failedMaintenance, _ -> "No maintenance run has failed since.")),
    ARCHIVER_FAILING(warning(Fault.ARCHIVER, "WAL archiving is failing and retaining WAL")
            .when(is(Metric.ARCHIVER_FAILING, 1).and(above(Metric.ARCHIVE_READY_SEGMENTS, 10)), ofMinutes(5))
            .ofServer(ServerAlert::wal, ServerAlert::archiverNow)),
    PREFLIGHT(warning(Fault.SETTINGS, "The configuration has risky settings")
            .when(above(Metric.PREFLIGHT_FINDINGS, 0), ofHours(1))
            .counts(Effect.NONE)
            .ofServer(ServerAlert::preflight, _ -> "No findings remain.")),
    DATABASE_UNREADABLE(page(Fault.DATABASE_OUTAGE, "The database cannot be read")
            .when(is(Metric.DATABASE_UP, 0), ofMinutes(1))
            .counts(Effect.UNKNOWN)
            .ofServer(alert -> Causes.database(alert.database().reading()), _ -> "It is reachable again.")),
    KAFKA_UNREADABLE(page(Fault.KAFKA_OUTAGE, "The monitor cannot reach Kafka")
            .when(is(Metric.KAFKA_UP, 0), ofMinutes(2))
            .counts(Effect.UNKNOWN)
            .ofCluster(ClusterAlert::kafka)),
    CONNECT_UNREADABLE(warning(Fault.CONNECT_OUTAGE, "Kafka Connect cannot be read")
            .when(is(Metric.CONNECT_UP, 0), ofMinutes(2))
            .counts(Effect.NONE)
            .ofCluster(ClusterAlert::connect));

    /** How a rule's condition changes the verdict. */
    public enum Effect {
        AT_ONCE,
        /** For a forecast or an escalation. */
        ONCE_FIRING,
        /** For advice, a past event, or a condition that the stages already report per pipeline. */
        NONE,
        /** It pages, but says nothing about delivery. */
        UNKNOWN
    }

    /**
     * Keeps a forecast's alert firing while the writes merely pause. The alert ends when there is no forecast, because the WAL's holder
     * has caught up, or when the headroom has grown.
     *
     * @param bytes the metric of the headroom
     * @param stillForecast holds while the time left is short enough for the alert to continue
     */
    public record Headroom(Metric bytes, Condition stillForecast) {}

    /** Unless it says otherwise, an alert counts at once, and the state of its slot explains it. */
    private static final class Declaration {
        private final Severity severity;
        private final Fault fault;
        private final String summary;
        private Condition condition = new Condition.Any(List.of());
        private Duration hold = Duration.ZERO;
        private Optional<Headroom> headroom = Optional.empty();
        private Effect effect = Effect.AT_ONCE;
        private Function<AlertContext, Diagnosis> text = context -> SlotAlert.explain(context, _ -> Diagnosis.NONE);

        Declaration(Severity severity, Fault fault, String summary) {
            this.severity = severity;
            this.fault = fault;
            this.summary = summary;
        }

        Declaration when(Condition holds) {
            return when(holds, Duration.ZERO);
        }

        Declaration when(Condition holds, Duration atLeast) {
            condition = holds;
            hold = atLeast;
            return this;
        }

        /** Fires at the second sample. A page that has over a day left ends, so that it can page again. */
        Declaration forecast(Metric timeLeft, double seconds) {
            double most = severity == Severity.PAGE ? EscalationPolicy.INVESTIGATE.seconds() : Double.POSITIVE_INFINITY;
            Metric bytes = timeLeft == Metric.LOST_ETA_SECONDS ? Metric.SAFE_WAL_BYTES : Metric.DISK_FREE_BYTES;
            headroom = Optional.of(new Headroom(bytes, below(timeLeft, most)));
            return when(below(timeLeft, seconds), ofSeconds(5)).counts(Effect.ONCE_FIRING);
        }

        Declaration counts(Effect how) {
            effect = how;
            return this;
        }

        Declaration says(Function<AlertContext, Diagnosis> whole) {
            text = whole;
            return this;
        }

        /** {@code own} is what the slot's state does not cover. */
        Declaration ofSlot(Function<SlotAlert, Diagnosis> own) {
            return says(context -> SlotAlert.explain(context, own));
        }

        Declaration ofServer(Function<ServerAlert, Diagnosis> firing, Function<ServerAlert, String> ended) {
            return says(context -> ServerAlert.explain(context, firing, ended));
        }

        Declaration ofCluster(Function<ClusterAlert, Diagnosis> firing) {
            return says(context -> ClusterAlert.explain(context, firing));
        }
    }

    private final Declaration declared;

    AlertRule(Declaration declared) {
        this.declared = declared;
    }

    private static Declaration page(Fault fault, String summary) {
        return new Declaration(Severity.PAGE, fault, summary);
    }

    private static Declaration warning(Fault fault, String summary) {
        return new Declaration(Severity.WARNING, fault, summary);
    }

    private static Condition heldByOthers(double ratio, double bytes, Retention.Level level) {
        return above(Metric.WAL_HELD_BY_OTHERS_RATIO, ratio)
                .or(above(Metric.WAL_HELD_BY_OTHERS_BYTES, bytes).and(is(Metric.DISK_KNOWN, 0)))
                .or(atLeast(Metric.WAL_HELD_BY_OTHERS_LEVEL, level.metric()));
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
        return Arrays.stream(name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("", "Outbox", ""));
    }

    /** The rule's section in the runbook. */
    public String anchor() {
        return alertName().toLowerCase(Locale.ROOT);
    }

    public Severity severity() {
        return declared.severity;
    }

    public Fault fault() {
        return declared.fault;
    }

    /** What is wrong, in one sentence without a full stop. */
    public String summary() {
        return declared.summary;
    }

    public Condition condition() {
        return declared.condition;
    }

    /** How long the condition has to hold. */
    public Duration hold() {
        return declared.hold;
    }

    public Effect effect() {
        return declared.effect;
    }

    /** Empty unless the rule is a forecast. */
    public Optional<Headroom> headroom() {
        return declared.headroom;
    }

    public boolean isForecast() {
        return declared.headroom.isPresent();
    }

    public Set<Metric> metrics() {
        return condition().metrics();
    }

    /** Holds while the rule's subject cannot be read. A firing alert then keeps firing, in Prometheus too. */
    public Optional<Condition> unknown() {
        return switch (condition().of()) {
            case SLOT -> Optional.of(state(SlotState.UNKNOWN));
            case DATABASE -> Optional.of(is(Metric.DATABASE_UP, 0));
            case CONNECTOR -> Optional.of(is(Metric.CONNECT_UP, 0));
            case GROUP -> Optional.of(is(Metric.KAFKA_UP, 0));
            default -> Optional.empty();
        };
    }

    Diagnosis explain(AlertContext context) {
        return declared.text.apply(context);
    }
}
