package io.outboxcdc.monitor.act;

import io.outboxcdc.health.metric.ActionCounts;
import io.outboxcdc.health.metric.ActionCounts.Outcome;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.PendingReplay;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.monitor.act.LoginProbe.Login;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Takes the enabled actions after each sample, and logs and counts them. Not thread-safe. */
public final class Actions {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.actions");
    private static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(30);

    /** The slot states in which the connector is connected, and may only lack something to confirm. */
    private static final Set<SlotState> IDLE =
            EnumSet.of(SlotState.OK, SlotState.RETAINING_WAL, SlotState.CATCHING_UP, SlotState.STALLED_DOWNSTREAM);

    private final Configuration.Actions settings;
    private final Sources sources;
    private final Predicate<ExpectedSlot> recovering;
    private final Map<String, RestartPlan> plans = new HashMap<>();
    private final Map<String, Instant> heartbeats = new HashMap<>();
    private final Map<Outcome, Long> counts = new HashMap<>();
    private final Map<String, Long> restarts = new HashMap<>();
    private final Map<ConnectorRef, Optional<String>> refusals = new HashMap<>();
    private final PendingReplayQueue pendingReplays = new PendingReplayQueue();
    private final BlockedSenders blockedSenders;
    private final LoginProbe login = new LoginProbe();
    private final SilentTasks silentTasks = new SilentTasks();

    @FunctionalInterface
    private interface Action {
        void perform() throws SQLException;
    }

    /** {@code holds} has the configured delays of the alerts, by name. No task is restarted while its slot is {@code recovering}. */
    public Actions(
            Configuration.Actions settings,
            Sources sources,
            Map<String, Duration> holds,
            Predicate<ExpectedSlot> recovering) {
        this.recovering = recovering;
        this.blockedSenders = new BlockedSenders(holds);
        this.settings = settings;
        this.sources = sources;
        for (String action : List.of("restart", "heartbeat", "stop", "keep", "terminate")) {
            counts.put(new Outcome(action, "done"), 0L);
            counts.put(new Outcome(action, "failed"), 0L);
        }
    }

    public Map<String, RestartPlan> save() {
        return Map.copyOf(plans);
    }

    public void restore(Map<String, RestartPlan> saved) {
        plans.putAll(saved);
    }

    public ActionCounts counts(Instant now) {
        Map<String, Long> recently = new HashMap<>();
        plans.forEach((key, plan) -> recently.put(key, (long) plan.recentAt(now).size()));
        return new ActionCounts(Map.copyOf(counts), Map.copyOf(restarts), recently);
    }

    public void after(HealthSample healthSample) {
        for (SlotStatus slot : healthSample.slots()) {
            if (slot.expected().isDiscovered()) {
                continue;
            }
            Optional<ConnectorRef> connector = slot.expected().connector();
            Optional<ConnectorFacts> facts = slot.observation().connectorFacts();
            if (connector.isPresent() && facts.isPresent()) {
                restart(healthSample.time(), slot, connector.get(), facts.get());
                stop(healthSample.time(), slot, connector.get(), facts.get());
            }
            heartbeat(healthSample.time(), slot);
            if (settings.terminate()) {
                blockedSenders
                        .due(healthSample.time(), slot.observation())
                        .ifPresent(pid -> terminate(slot.expected(), pid));
            }
            if (settings.keep()) {
                pendingReplays.due(healthSample.time(), slot.observation()).ifPresent(replay -> keep(slot, replay));
            }
        }
    }

    private void restart(Instant now, SlotStatus slot, ConnectorRef connector, ConnectorFacts facts) {

        RestartPlan plan = plan(connector);
        slot.observation().server().value().ifPresent(server -> plan.seenDatabase(server.started()));
        slot.observation().walsender().ifPresent(reader -> plan.seenReader(reader.pid(), facts.database()));
        boolean failed = facts.reported().hasFailed();
        Instant standstill = slot.observation().memory().progressed();
        boolean dead = silentTasks.seemsDead(now, slot, facts)
                && RestartRules.databaseAnswers(slot)
                && !plan.readsElsewhere(facts.database());
        // A disconnected task may be starting or taking a snapshot, so urgency alone does not restart it.
        boolean urgent = slot.finding().state() != SlotState.INACTIVE
                && EscalationPolicy.EMERGENCY.isReached(slot.measures().forecast());
        boolean stuck =
                !failed && (dead || urgent) && RestartRules.isStuck(slot, facts) && !plan.wasRestartedFor(standstill);
        if (failed || stuck) {
            plan.failed(now);
        } else if (facts.reported().isRunning()) {
            plan.healthy(now);
        }
        if (RestartRules.isOfOtherWal(slot)) {
            slot.observation().offsetPosition().ifPresent(plan::seenAhead);
        }
        // During an outage, a restart would fail and only increase the backoff. The monitor's own access to Kafka is
        // no evidence, because its address or login may be wrong.
        boolean canComeUp = slot.observation().connectReadsKafka() && RestartRules.databaseAnswers(slot);
        Optional<String> refusal = failed || stuck ? RestartRules.refusal(slot, facts, plan) : Optional.empty();
        boolean due = settings.restart() && refusal.isEmpty() && ((failed && canComeUp) || stuck) && plan.isDue(now);
        if (due && recovering.test(slot.expected())) {
            return;
        }
        Login probed = due ? probe(now, slot, connector, facts) : Login.POSSIBLE;
        if (probed != Login.POSSIBLE) {
            logOnce(
                    connector,
                    Optional.of(
                            probed == Login.REFUSED
                                    ? " until its worker can log in to the database"
                                    : ", because its worker logs in to another server than the monitor does"));
            return;
        }
        if (settings.restart()) {
            logOnce(connector, refusal);
        }
        if (refusal.isPresent()) {
            plan.refused();
        } else if (due) {
            String attempt = "connector " + connector + ", attempt " + (plan.tries() + 1);
            String what = stuck
                    ? attempt + ", since it reports RUNNING but is not reading"
                            + (urgent ? ", and slot loss or a full disk is near" : "")
                    : "the failed instances of " + attempt + " (" + RestartRules.cause(facts) + ")";
            ConnectClient connect = sources.connect(connector.cluster());
            boolean done = perform("restart", "restart " + what, () -> connect.restart(connector.name(), !stuck));
            restarts.merge(connector.toString(), done ? 1L : 0L, Long::sum);
            plan.attempted(now, done);
            if (done && stuck) {
                // One restart per stall: another would only discard the task's progress.
                plan.restartedFor(standstill);
            }
        }
    }

    private Login probe(Instant now, SlotStatus slot, ConnectorRef connector, ConnectorFacts facts) {
        return login.probe(
                now,
                sources.connect(connector.cluster()),
                connector,
                facts,
                slot.observation().server().value());
    }

    private RestartPlan plan(ConnectorRef connector) {
        return plans.computeIfAbsent(connector.toString(), key -> new RestartPlan());
    }

    private void logOnce(ConnectorRef connector, Optional<String> refusal) {
        if (!refusal.equals(refusals.put(connector, refusal))) {
            refusal.ifPresent(reason -> LOG.warn("{} is not restarted{}", connector, reason));
        }
    }

    /** Stops a connector whose slot is gone, if it is known to have read that slot on this primary. */
    private void stop(Instant now, SlotStatus status, ConnectorRef connector, ConnectorFacts facts) {
        SlotState state = status.finding().state();
        boolean gone = state == SlotState.MISSING || state == SlotState.LOST;
        boolean wanted = switch (settings.stop()) {
            case NONE -> false;
            case THOSE_THAT_COULD_SKIP -> gone && StopRule.couldSkipEvents(status.observation(), facts);
            case ALL -> gone;
        };
        if (!wanted || facts.reported().connector() == RunState.STOPPED) {
            return;
        }
        ExpectedSlot expected = status.expected();
        boolean wasUsed = status.observation().memory().seen()
                || status.observation().storedOffset().isPresent();

        boolean reads = facts.slotOtherThan(expected.slot()).isEmpty()
                && !plan(connector).readsElsewhere(facts.database());
        if (!wasUsed
                || !reads
                || !status.observation().isExpectedPrimary()
                || probe(now, status, connector, facts) == Login.TO_ANOTHER_SERVER) {
            return;
        }
        perform(
                "stop",
                "stop connector " + connector + ", so that it does not create a new slot: slot " + expected.slot()
                        + " is " + state,
                () -> sources.connect(connector.cluster()).send("PUT", ConnectClient.path(connector.name()) + "/stop"));
    }

    private void heartbeat(Instant now, SlotStatus status) {
        // Every other client of the database receives the message too, and some fail on it.
        boolean needsMessages = status.observation()
                .connectorFacts()
                .filter(connector -> !connector.followsKeepalives())
                .isPresent();
        // A slot with unsent WAL can need a heartbeat too: a connector that is searching for its offset needs a new
        // message to finish.
        boolean idle = status.observation().isSlotActive()
                && needsMessages
                && IDLE.contains(status.finding().state());
        String key = status.expected().key();
        boolean lately = Duration.between(heartbeats.getOrDefault(key, Instant.EPOCH), now)
                        .abs()
                        .compareTo(BETWEEN_HEARTBEATS)
                < 0;
        Duration standstill = Duration.between(status.observation().memory().progressed(), now);
        // A connector that makes progress releases WAL by itself.
        boolean held = status.measures().retainedBytes() >= settings.heartbeatBytes()
                && standstill.compareTo(BETWEEN_HEARTBEATS.plus(
                                status.observation().cadence().offsetFlush()))
                        >= 0;
        boolean needed =
                held || EscalationPolicy.EMERGENCY.isReached(status.measures().forecast());
        if (!settings.heartbeat() || !idle || lately || !needed) {
            return;
        }
        heartbeats.put(key, now);
        perform(
                "heartbeat",
                "write a heartbeat into database " + status.expected().database() + ", whose slot "
                        + status.expected().slot() + " is idle and holds WAL",
                () -> sources.database(status.expected().database()).emitHeartbeat());
    }

    private void terminate(ExpectedSlot slot, int pid) {
        String what = "end process " + pid + " of slot " + slot.key() + ", which blocks checkpoints";
        try {
            if (sources.database(slot.database()).endBlockedSender(slot.slot(), pid)) {
                done("terminate", what);
            }
        } catch (SQLException e) {
            failed("terminate", what + " (requires pg_signal_backend)", e);
        }
    }

    private void keep(SlotStatus status, PendingReplay replay) {
        ExpectedSlot slot = status.expected();
        String what = "record in database " + slot.database() + " that slot " + slot.slot()
                + " has a replay pending, so that retention keeps its events";
        try {
            if (sources.database(slot.database()).keepEvents(slot, replay)) {
                done("keep", what);
            }
            pendingReplays.written(status.observation());
        } catch (SQLException e) {
            failed("keep", what + " (requires sql/25_upkeep.sql and the privileges of outbox_monitor)", e);
        }
    }

    private boolean perform(String action, String what, Action operation) {
        try {
            operation.perform();
            done(action, what);
            return true;
        } catch (ConnectRestException | SQLException e) {
            failed(action, what, e);
            return false;
        }
    }

    private void done(String action, String what) {
        counts.merge(new Outcome(action, "done"), 1L, Long::sum);
        LOG.warn("Done: {}.", what);
    }

    private void failed(String action, String what, Exception cause) {
        counts.merge(new Outcome(action, "failed"), 1L, Long::sum);
        LOG.warn("Failed: {}: {}", what, cause.getMessage());
    }
}
