package io.outboxcdc.monitor.act;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.metric.ActionCounts;
import io.outboxcdc.admin.internal.metric.ActionCounts.Outcome;
import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.sample.Snapshot;
import io.outboxcdc.admin.internal.sample.Sources;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.EscalationPolicy;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.PendingReplay;
import io.outboxcdc.admin.internal.state.ServerFacts;
import io.outboxcdc.admin.internal.state.SlotFacts;
import io.outboxcdc.admin.internal.state.SlotState;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.monitor.config.Configuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Does after each sample what may be done. Each action is switched by itself, logged and counted. Not thread-safe. */
public final class Actions {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.actions");
    private static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(30);

    /** In these a start would make a loss final, or cannot work. */
    private static final Set<SlotState> KEEP_STOPPED = EnumSet.of(
            SlotState.MISSING,
            SlotState.LOST,
            SlotState.OFFSET_AHEAD,
            SlotState.OFFSET_GAP,
            SlotState.PUBLICATION_BROKEN);

    /** In these the slot's reader is there and has nothing to do, or waits for something to do. */
    private static final Set<SlotState> IDLE =
            EnumSet.of(SlotState.OK, SlotState.CATCHING_UP, SlotState.STALLED_DOWNSTREAM);

    /** In these a reader that says RUNNING does not read, and a new one may. */
    private static final Set<SlotState> STUCK = EnumSet.of(SlotState.INACTIVE, SlotState.STALLED_DOWNSTREAM);

    private final Configuration.Actions settings;
    private final Sources sources;
    private final Map<String, RestartPlan> plans = new HashMap<>();
    private final Map<String, Instant> heartbeats = new HashMap<>();
    private final Map<Outcome, Long> counts = new HashMap<>();
    private final Map<String, Long> restarts = new HashMap<>();
    private final PendingReplayQueue debts = new PendingReplayQueue();
    private final SilentTasks silentTasks = new SilentTasks();

    @FunctionalInterface
    private interface Deed {
        void perform() throws IOException, SQLException;
    }

    /** Does what the settings allow, over the connections that samples are read over. */
    public Actions(Configuration.Actions settings, Sources sources) {
        this.settings = settings;
        this.sources = sources;
        for (String action : List.of("restart", "heartbeat", "stop", "keep")) {
            counts.put(new Outcome(action, "done"), 0L);
            counts.put(new Outcome(action, "failed"), 0L);
        }
    }

    /** What has to survive a restart. */
    public Map<String, RestartPlan> save() {
        return Map.copyOf(plans);
    }

    /** Goes on where a former run ended. */
    public void restore(Map<String, RestartPlan> saved) {
        plans.putAll(saved);
    }

    /** What was done so far. */
    public ActionCounts counts(Instant now) {
        Map<String, Long> recently = new HashMap<>();
        plans.forEach((key, plan) -> recently.put(key, (long) plan.recentAt(now).size()));
        return new ActionCounts(Map.copyOf(counts), Map.copyOf(restarts), recently);
    }

    /** Does what a sample asks for. */
    public void after(Snapshot snapshot) {
        for (SlotStatus slot : snapshot.slots()) {
            Optional<ConnectorRef> connector = slot.expected().connector();
            Optional<ConnectorFacts> facts = slot.observation().connectorFacts();
            if (connector.isPresent() && facts.isPresent()) {
                restart(snapshot.time(), slot, connector.get(), facts.get());
                stop(slot, connector.get(), facts.get());
            }
            heartbeat(snapshot.time(), slot);
            if (settings.keep()) {
                debts.due(snapshot.time(), slot.observation()).ifPresent(debt -> keep(slot, debt));
            }
        }
    }

    private void restart(Instant now, SlotStatus slot, ConnectorRef connector, ConnectorFacts facts) {
        String key = connector.toString();
        RestartPlan former = plans.getOrDefault(key, RestartPlan.NONE);
        RestartPlan known = slot.observation()
                .server()
                .value()
                .map(server -> former.seenDatabase(server.started()))
                .orElse(former);
        RestartPlan plan = slot.observation()
                .slot()
                .flatMap(SlotFacts::walsender)
                .map(reader -> known.seenReader(reader.pid(), facts.database()))
                .orElse(known);
        boolean failed = facts.state().equals("FAILED") || !facts.failedTasks().isEmpty();
        Instant standstill = slot.observation().memory().progressed();
        boolean dead = silentTasks.seemsDead(now, slot, facts)
                && databaseAnswers(slot)
                && !plan.readsElsewhere(facts.database());
        boolean urgent = EscalationPolicy.EMERGENCY.isReached(slot.measures().forecast());
        boolean stuck = !failed
                && (dead || urgent)
                && isStuck(slot, facts)
                && !plan.standstill().equals(Optional.of(standstill));
        plan = failed || stuck ? plan.failed(now) : facts.saysRunning() ? plan.healthy(now) : plan;
        Optional<Lsn> stored = slot.observation().storedOffset().flatMap(StoredOffset::farthest);
        if (stored.isPresent() && isOfOtherWal(slot)) {
            plan = plan.seenAhead(stored.get());
        }
        // A new task would fail for the same reason, and the next try come the later. Whether the monitor itself can
        // reach Kafka says nothing of the task: its own address or login may be wrong.
        boolean canComeUp = slot.observation().connectHearsFromKafka() && databaseAnswers(slot);
        if (settings.restart() && ((failed && canComeUp) || stuck) && plan.isDue(now)) {
            plan = plan.restarted(now);
            if (KEEP_STOPPED.contains(slot.finding().state())) {
                LOG.warn("{} is not restarted: {}", connector, slot.finding().cause());
            } else if (stored.isPresent() && stored.equals(plan.ahead())) {
                LOG.warn(
                        "{} is not restarted: its stored offset {} is not from this"
                                + " server's WAL, so it would skip all earlier events",
                        connector,
                        stored.get());
            } else if (!mendable(facts)) {
                LOG.warn("{} is not restarted, since a restart cannot fix this: {}", connector, cause(facts));
            } else if (stuck) {
                boolean done = perform(
                        "restart",
                        "restart connector " + connector + ", attempt " + plan.tries()
                                + ", since it reports RUNNING but is not reading"
                                + (urgent ? ", and slot loss or a full disk is near" : ""),
                        () -> sources.restart(connector.cluster(), connector.name()));
                // Where one start did not help, the next would only undo what the reader has got done since.
                plan = done ? plan.restartedFor(standstill) : plan;
                restarts.merge(key, done ? 1L : 0L, Long::sum);
            } else {
                boolean done = perform(
                        "restart",
                        "restart the failed instances of connector " + connector + ", attempt " + plan.tries() + " ("
                                + cause(facts) + ")",
                        () -> sources.restartFailed(connector.cluster(), connector.name()));
                restarts.merge(key, done ? 1L : 0L, Long::sum);
            }
        }
        plans.put(key, plan);
    }

    /**
     * Whether a new reader may get on where this one, which says RUNNING, stands still. While Kafka does not
     * answer, a task that waits for it goes on by itself, and a new one would fail. While the server decodes, it would have to
     * begin anew for a new reader, and might never come to the end.
     */
    private static boolean isStuck(SlotStatus slot, ConnectorFacts facts) {
        return STUCK.contains(slot.finding().state())
                && !slot.observation().beingDecoded()
                && slot.observation().otherSlot().isEmpty()
                && facts.saysRunning()
                && slot.observation().connectHearsFromKafka();
    }

    /** The end of the WAL too: without it nobody knows whether the connector's position lies ahead of it. */
    private static boolean databaseAnswers(SlotStatus slot) {
        return slot.observation().server().value().isPresent()
                && slot.observation().headAfterOffset().isPresent();
    }

    /**
     * Whether the WAL will pass the connector's position with other rows than those that it has read. That of a standby comes up
     * with the same ones.
     */
    private static boolean isOfOtherWal(SlotStatus slot) {
        return slot.finding().state() == SlotState.OFFSET_AHEAD
                && slot.observation()
                        .server()
                        .value()
                        .filter(server -> !server.inRecovery())
                        .isPresent();
    }

    private static boolean mendable(ConnectorFacts facts) {
        return facts.failedTasks().stream()
                .flatMap(task -> task.failure().stream())
                .allMatch(TaskFailure::retriable);
    }

    private static String cause(ConnectorFacts facts) {
        return facts.firstFailure().map(TaskFailure::cause).orElse("no cause is given");
    }

    /**
     * A slot that was never there, or on a standby, or a connector of another slot, or of one of the same name on another server, as
     * after a move of the database: then nothing is stopped.
     */
    private void stop(SlotStatus status, ConnectorRef connector, ConnectorFacts facts) {
        SlotState state = status.finding().state();
        boolean gone = state == SlotState.MISSING || state == SlotState.LOST;
        if (!settings.stop() || !gone || facts.state().equals("STOPPED")) {
            return;
        }
        ExpectedSlot expected = status.expected();
        boolean wasUsed = status.observation().memory().seen()
                || status.observation().storedOffset().isPresent();
        boolean standby = status.observation()
                .server()
                .value()
                .map(ServerFacts::inRecovery)
                .orElse(true);
        boolean reads = facts.slotBeside(expected.slot()).isEmpty()
                && !plans.getOrDefault(connector.toString(), RestartPlan.NONE).readsElsewhere(facts.database());
        // The monitor's own address may lead to another server than the connector's.
        boolean another = status.observation().serverChange().isPresent();
        if (!wasUsed || standby || !reads || another) {
            return;
        }
        perform(
                "stop",
                "stop connector " + connector + ", so that it does not create a new slot: slot " + expected.slot()
                        + " is " + state,
                () -> sources.stop(connector.cluster(), connector.name()));
    }

    private void heartbeat(Instant now, SlotStatus status) {
        // Not judged by what is unsent: a connector that looks for its place after a start takes nothing, and finds it
        // only by a message.
        boolean idle = status.observation().slot().map(SlotFacts::active).orElse(false)
                && IDLE.contains(status.finding().state());
        String key = status.expected().key();
        boolean lately = Duration.between(heartbeats.getOrDefault(key, Instant.EPOCH), now)
                        .abs()
                        .compareTo(BETWEEN_HEARTBEATS)
                < 0;
        Duration standstill = Duration.between(status.observation().memory().progressed(), now);
        // One that gets on lets go of its WAL by itself.
        boolean held = status.measures().retainedBytes() >= settings.heartbeatBytes()
                && standstill.compareTo(BETWEEN_HEARTBEATS) >= 0;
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
                () -> sources.emitHeartbeat(status.expected().database()));
    }

    private void keep(SlotStatus status, PendingReplay debt) {
        ExpectedSlot slot = status.expected();
        String what = "record in database " + slot.database() + " that slot " + slot.slot()
                + " has a replay pending, so that retention keeps its events";
        try {
            if (sources.keepEvents(slot, debt)) {
                done("keep", what);
            }
            debts.written(status.observation());
        } catch (SQLException e) {
            failed("keep", what + " (requires sql/25_upkeep.sql and the privileges of outbox_monitor)", e);
        }
    }

    private boolean perform(String action, String what, Deed deed) {
        try {
            deed.perform();
            done(action, what);
            return true;
        } catch (IOException | SQLException e) {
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
