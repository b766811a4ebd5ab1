package io.outboxcdc.delivery.ledger;

import io.outboxcdc.delivery.ledger.AggregateOrder.Standing;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The delivery rules that {@link Ledger} and {@link Reconciliation} share. It keeps only counts. The caller passes each
 * event once with all its deliveries, sorts the resulting {@link Arrival}s, and passes those to {@link #order}.
 */
final class DeliveryRules {

    private final Settlement settlement;
    private final Consumer<Finding> findings;
    private final Consumer<Arrival> arrivals;
    private final Map<Kind, Long> found = new EnumMap<>(Kind.class);
    private long committed;
    private long redriven;
    private long withoutSequence;
    private long tied;
    private long ordered;
    private long spreadAggregates;

    DeliveryRules(Settlement settlement, Consumer<Finding> findings, Consumer<Arrival> arrivals) {
        this.settlement = settlement;
        this.findings = findings;
        this.arrivals = arrivals;
    }

    /**
     * Evaluates a committed event.
     *
     * @param selected the number of selected rows with its id; more than one is possible with a composite primary key
     * @param neighbours the number of rows with its id outside the selection
     */
    void committed(CommittedEvent event, long selected, long neighbours, Sightings seen) {
        committed(event, selected, neighbours, seen, 0);
    }

    /** Evaluates an event that may have been replayed. A replay rewrites the row, so its commit order is unknown. */
    void committed(CommittedEvent event, long selected, long neighbours, Sightings seen, long replays) {
        long rows = selected + neighbours;
        committed += selected;
        if (selected > 0) {
            count(event, rows, seen, replays);
        }
        // The order of a dead-lettered event is not checked, because a redrive is expected to arrive late.
        if (seen.events() == 0 || seen.deadLetters() > 0) {
            return;
        }
        Sequence sequence = event.sequence();
        if (sequence == null || rows > 1 || replays > 0) {
            withoutSequence += selected;
            return;
        }
        for (Position position : seen.firstInEachLane()) {
            arrivals.accept(
                    new Arrival(event.aggregate(), position, sequence, event.id(), event.retained(), event.selected()));
        }
    }

    /** Evaluates records whose id matches no row. */
    void withoutRow(UUID id, Sightings seen) {
        if (settlement.everyRow() && !seen.onlyLater()) {
            report(Kind.UNKNOWN, id, seen.first(), 1);
        }
    }

    /** Checks the order of the arrivals, which the caller has sorted by {@link Arrival#ORDER}. */
    void order(Iterator<Arrival> sorted) {
        AggregateOrder order = null;
        while (sorted.hasNext()) {
            Arrival arrival = sorted.next();
            if (order == null || !order.concerns(arrival)) {
                order = new AggregateOrder(arrival);
            }
            boolean wasSpread = order.isSpread();
            Standing standing = order.take(arrival);
            tied += standing == Standing.TIED ? 1 : 0;
            ordered += standing == Standing.IN_ORDER || standing == Standing.LATE ? 1 : 0;
            if (standing == Standing.LATE) {
                report(arrival.retained() ? Kind.OUT_OF_ORDER : Kind.NOT_RETAINED, arrival.id(), arrival.position(), 1);
            }
            if (order.isSpread() && !wasSpread) {
                spreadAggregates++;
            }
        }
    }

    Tally tally() {
        return new Tally(committed, found, redriven, withoutSequence, tied, ordered, spreadAggregates);
    }

    private void count(CommittedEvent event, long rows, Sightings seen, long replays) {
        if (seen.total() + replays < rows) {
            report(settlement.ofUnseen(event), event.id(), null, rows - seen.total() - replays);
        }
        // Each failed redrive adds a dead letter. Consumers never see those, so they are no duplicates of a delivered
        // event.
        long duplicates = Math.max(0, (seen.events() > 0 ? seen.events() : seen.deadLetters()) - rows);
        if (duplicates > 0) {
            report(Kind.DUPLICATED, event.id(), seen.first(), duplicates);
        }
        if (seen.deadLetters() > 0) {
            if (seen.events() + replays == 0) {
                report(Kind.DEAD_LETTERED, event.id(), seen.first(), 1);
            } else {
                redriven++;
            }
        }
    }

    private void report(Kind kind, UUID id, @Nullable Position at, long times) {
        found.merge(kind, times, Long::sum);
        findings.accept(new Finding(kind, id, at, times));
    }
}
