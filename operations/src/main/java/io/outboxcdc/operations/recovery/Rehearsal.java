package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.selection.OlderRows;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.recovery.selection.Selected.Account;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.SideEffects;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.operations.replay.WalEstimate;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery would replay.
 *
 * @param events their number, without the refused ones
 * @param duplicates how many of them Kafka already has
 * @param orders what orders the rows that have no commit timestamp
 * @param reinsertion empty if the rows are listed instead
 */
public record Rehearsal(
        long events,
        long duplicates,
        List<InsertOrder> orders,
        RemovedCounts removed,
        List<Skipped> skipped,
        Optional<OlderRows> older,
        Optional<Reinsertion> reinsertion,
        Account account) {
    static Rehearsal of(SelectionScope scope, Selected selected, Optional<Reinsertion> reinsertion)
            throws SQLException {
        return new Rehearsal(
                selected.rows().size(),
                selected.duplicates(),
                new ReplayOrder(scope.connection(), scope.outbox()).ofRecovery(selected.rows()),
                selected.removed(),
                selected.letters(),
                selected.older(),
                reinsertion,
                selected.account());
    }

    /** The effects of deleting and reinserting the rows. */
    public record Reinsertion(
            List<ReplayQueue.Refusal> refused, SideEffects sideEffects, List<String> otherSlots, WalEstimate wal) {}

    public List<ReplayQueue.Refusal> refused() {
        return reinsertion.map(Reinsertion::refused).orElse(List.of());
    }

    /** The other slots that receive the events too. */
    public List<String> otherSlots() {
        return reinsertion.map(Reinsertion::otherSlots).orElse(List.of());
    }

    /** Why the replay may reorder an aggregate's events; empty if it cannot. */
    public Optional<String> disorder() {
        return InsertOrder.doubt(orders);
    }

    /** Why the replay would lose its own slot; empty if it fits. */
    public Optional<String> walRefusal() {
        return reinsertion.flatMap(effects -> effects.wal().refusal());
    }
}
