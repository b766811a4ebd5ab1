package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.check.Finding;

/** A permanent slot of a primary that no client reads. */
public record InactiveSlot(String name, long retainedBytes) {

    public static String dropStatement(String name) {
        return "SELECT pg_drop_replication_slot('" + name + "');";
    }

    /** Whether it retains more than a WAL segment of the usual size, which the server would keep anyway. */
    public boolean retainsWal() {
        return retainedBytes > 16 << 20;
    }

    public Finding finding() {
        // Unlike the SQL function, the command checks for undelivered events and updates the slot registry.
        return Finding.warning(
                "SLOT_UNUSED",
                "slot " + name,
                "slot " + name + " has no client, and retains " + Words.bytes(retainedBytes) + " of WAL",
                "Start its client. If it is no longer needed, run outboxctl slot drop " + name
                        + " for an outbox's slot, and otherwise " + dropStatement(name));
    }
}
