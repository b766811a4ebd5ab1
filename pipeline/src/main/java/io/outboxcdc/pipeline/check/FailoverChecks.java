package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.catalog.ClusterNode;
import io.outboxcdc.pipeline.postgres.catalog.Patroni;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Whether the slot and the committed events would survive a change of primary. */
public final class FailoverChecks {

    /** There is a standby or Patroni, and its state is unknown. */
    public static final String NOT_CHECKED = "FAILOVER_NOT_CHECKED";

    private static final String WITHOUT_SLOT = "STANDBY_WITHOUT_SLOT";
    private static final String PAGE = "docs/how-to/recover-and-fail-over.md#fail-over";

    private final String name;
    private final ClusterNode primary;
    private final ReplicationSlot slot;
    private final Optional<Patroni> patroni;
    private final Findings out;

    private FailoverChecks(String name, ClusterNode primary, Optional<Patroni> patroni) {
        this.name = name;
        this.primary = primary;
        this.slot = primary.slot().orElseThrow();
        this.patroni = patroni;
        this.out = new Findings(new ArrayList<>(), "slot " + name);
    }

    /** Runs the failover checks for a slot. The {@code nodes} are keyed by address, and may include the primary. */
    public static List<Problem> run(
            String slot, ClusterNode primary, Map<String, ClusterNode> nodes, Optional<Patroni> patroni) {
        if (primary.inRecovery()) {
            return List.of(Problem.warning(
                    NOT_CHECKED, "server", "the server is a standby", "Point --jdbc-url at the primary."));
        }
        if (primary.slot().isEmpty()) {
            return List.of();
        }
        Map<String, ClusterNode> standbys = new TreeMap<>(nodes);
        standbys.values().removeIf(node -> node.started().equals(primary.started()));
        FailoverChecks checks = new FailoverChecks(slot, primary, patroni);
        standbys.forEach(checks::standby);
        checks.connectedStandbys(standbys.size());
        if (!standbys.isEmpty() || !primary.standbys().isEmpty()) {
            checks.replication();
        }
        checks.patroni();
        return checks.out.all();
    }

    private void standby(String address, ClusterNode node) {
        Findings on = out.on("standby " + address);
        Optional<ReplicationSlot> copy =
                node.slot().filter(found -> !found.lost() && found.database().equals(slot.database()));
        if (!node.inRecovery()) {
            on.warn(
                    NOT_CHECKED,
                    address + " is not a standby",
                    "Correct --standby. If it is a former primary, fence it.");
        } else if (copy.isEmpty()) {
            on.warn(
                    WITHOUT_SLOT,
                    on.object() + " has no usable slot " + name + ": delivery stops if it is promoted",
                    copyTheSlot());
        } else if (!(copy.get().synced() && node.synchronizes())
                && patroni.filter(found -> found.copies(name, slot)).isEmpty()) {
            unsynchronized(copy.get(), on);
        }
    }

    /**
     * Reports a standby's slot that PostgreSQL does not synchronize. An extension or a job may advance it instead, which only its
     * position shows.
     */
    private void unsynchronized(ReplicationSlot copy, Findings on) {
        boolean stale = copy.confirmed()
                .flatMap(position -> slot.restart().filter(needed -> position.compareTo(needed) < 0))
                .isPresent();
        String problem = on.object() + " has a slot " + name + " that PostgreSQL does not synchronize";
        if (stale || copy.failover() || patroni.isPresent()) {
            on.warn(
                    "SLOT_LEFTOVER",
                    problem + ", as on a demoted primary: unless a tool advances it, it retains WAL",
                    "Run slot-monitor --once on that standby, which shows whether the slot advances; see "
                            + "docs/how-to/recover-and-fail-over.md#fail-back.");
        } else {
            on.info(NOT_CHECKED, problem, "Check that it advances, or pass --patroni-url.");
        }
    }

    private void connectedStandbys(int checked) {
        boolean unchecked = primary.standbys().size() > checked;
        if (!primary.unprotected().isEmpty() && (unchecked || out.all().isEmpty())) {
            out.warn(
                    WITHOUT_SLOT,
                    "the primary protects no logical slot for standby " + String.join(", ", primary.unprotected())
                            + ", which lacks slot " + name
                            + ", hot_standby_feedback or primary_slot_name: delivery can stop if it is promoted",
                    copyTheSlot());
        } else if (unchecked) {
            out.info(
                    NOT_CHECKED,
                    "slot " + name + " was not looked for on every standby of " + primary.standbys(),
                    "Pass --standby HOST:PORT for each.");
        }
    }

    private void replication() {
        boolean heldBack = primary.holdsBack() && slot.failover();
        if (!primary.synchronous()) {
            out.on("server")
                    .warn(
                            "REPLICATION_ASYNCHRONOUS",
                            "a commit can return before a standby has it: a failover can lose transactions"
                                    + (heldBack ? "" : " whose events are already in Kafka"),
                            "Name the standbys in synchronous_standby_names, without * (synchronous_mode in Patroni), and set synchronous_commit = on, or accept the risk; see "
                                    + PAGE + ".");
        } else if (slot.failover() && !heldBack) {
            String key = "synchronized_standby_slots";
            out.on("server")
                    .warn(
                            key,
                            key + " is empty: Kafka can get events that no standby has received",
                            "Set it to the standby's physical slot.");
        }
    }

    private void patroni() {
        if (patroni.filter(found -> found.drops(name, slot)).isPresent()) {
            out.warn(
                    "PATRONI_DROPS_SLOT",
                    "Patroni's configuration does not match slot " + name
                            + ": Patroni drops it once the connector disconnects",
                    "With patronictl edit-config, enable postgresql.use_slots and set slots: {%s: {type: logical, database: %s, plugin: %s}}, or use ignore_slots; see %s#patroni."
                            .formatted(name, slot.database(), slot.plugin(), PAGE));
        } else if (patroni.isEmpty() && primary.patroni()) {
            out.warn(
                    NOT_CHECKED,
                    "Patroni manages this server and drops slots that it does not know, and its configuration was not read",
                    "Pass a working --patroni-url.");
        }
    }

    private String copyTheSlot() {
        return (primary.version() >= 17 ? "Set up slot synchronization" : "Have Patroni or your service copy the slot")
                + ", or give the monitor the recovery's login; see " + PAGE + ".";
    }
}
