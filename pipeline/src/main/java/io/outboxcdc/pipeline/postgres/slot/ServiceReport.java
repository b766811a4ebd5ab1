package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.SQLException;
import java.util.Comparator;
import java.util.Optional;

/**
 * What the recovery service is doing about a slot. It is stored under these names.
 *
 * @param reason why it waits; otherwise empty
 */
public record ServiceReport(Activity activity, String reason) implements Presence.Report {

    public static final Presence.Program<ServiceReport> RECOVERY =
            new Presence.Program<>("recovery", ServiceReport.class, AdvisoryLock::recoveryService);

    /** Also stands for a service whose report is unknown. */
    public static final ServiceReport WATCHING = new ServiceReport(Activity.WATCHING, "");

    /** Begins a reason to wait. The monitor reads these words from services of other versions, so they must stay. */
    public static final String AWAITS_FAILURE = "the task has not failed";

    /** Begins another reason, which the monitor reads likewise. */
    public static final String SLOT_INTACT = "the slot is intact";

    /** Of several instances, the one that comes first here counts. The monitor reads these names from other versions. */
    public enum Activity {
        RECOVERING,
        WATCHING,
        WAITING
    }

    /** Empty if no service watches the slot. */
    public static Optional<ServiceReport> read(OutboxStore store, String slot) throws SQLException {
        return Presence.read(store.connection(), RECOVERY, store.table(SupportingTable.PRESENCE), slot).stream()
                .map(service -> service.report().orElse(WATCHING))
                .min(Comparator.comparing(ServiceReport::activity));
    }

    public boolean foundSlotIntact() {
        return waits() && reason.contains(SLOT_INTACT);
    }

    public boolean waits() {
        return activity == Activity.WAITING;
    }

    /** Whether it waits only because the task was still running. */
    public boolean awaitsFailure() {
        return waits() && reason.contains(AWAITS_FAILURE);
    }
}
