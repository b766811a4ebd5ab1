package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.ServerFacts.Standby;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Whether a slot would survive a failover. */
public final class Failover {

    private static final int COPIES_SINCE = 17;

    private Failover() {}

    /** Empty if the slot would survive, or need not. Without standby addresses, only the primary is checked. */
    public static List<String> problems(ExpectedSlot expected, Optional<SlotFacts> slot, ServerFacts server) {
        if (!expected.failoverRequired() || slot.isEmpty()) {
            return List.of();
        }
        boolean builtIn = server.majorVersion() >= COPIES_SINCE;
        if (!builtIn && server.standbys().isEmpty()) {
            return List.of(
                    "the server is PostgreSQL " + server.majorVersion()
                            + ", and slot synchronization requires 17 or later; if Patroni copies the slot, set standby.jdbc.urls");
        }
        List<String> problems = new ArrayList<>();
        if (builtIn && !slot.get().slot().failover()) {
            problems.add("the slot is not marked for failover (ALTER_REPLICATION_SLOT " + expected.slot()
                    + " (FAILOVER true) over a replication connection, and slot.failover of the connector)");
        }
        if (server.holders().stream()
                .noneMatch(holder -> holder.kind() == Holder.Kind.PHYSICAL_SLOT && holder.active())) {
            problems.add("no standby reads a physical slot of the primary (primary_slot_name of the standby)");
        }
        if (builtIn && server.standbySlots().isEmpty()) {
            problems.add("synchronized_standby_slots is empty on the primary, so the connector"
                    + " can deliver events that no standby has received");
        }
        for (Standby standby : server.standbys()) {
            standby.ready()
                    .reason()
                    .ifPresent(why -> problems.add("standby " + standby.address() + " cannot be read: " + why));
            if (standby.ready()
                    .value()
                    .map(ready -> !ready.contains(expected.slot()))
                    .orElse(false)) {
                problems.add("standby " + standby.address() + " has no synchronized slot ("
                        + (builtIn
                                ? "sync_replication_slots, hot_standby_feedback, and dbname in primary_conninfo of the standby)"
                                : "a permanent slot in Patroni, and hot_standby_feedback)"));
            }
        }
        return List.copyOf(problems);
    }
}
