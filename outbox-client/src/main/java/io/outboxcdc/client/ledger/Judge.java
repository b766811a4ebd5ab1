package io.outboxcdc.client.ledger;

import io.outboxcdc.client.ledger.AggregateOrder.Standing;
import io.outboxcdc.client.ledger.Finding.Kind;
import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The rules, for a {@link Ledger} in memory and for a {@link Reconciliation} on disk alike. It holds nothing but
 * counts: each event is handed to it once, with all of its sightings, and what has to be put into another order to be
 * judged further is handed back as arrivals.
 */
final class Judge {

    private final Settlement settlement;
    private final Consumer<Finding> findings;
    private final Consumer<Arrival> arrivals;
    private final Map<Kind, Long> found = new EnumMap<>(Kind.class);
    private long committed;
    private long sentAgain;
    private long withoutSequence;
    private long tied;
    private long ordered;
    private long spreadAggregates;

    Judge(Settlement settlement, Consumer<Finding> findings, Consumer<Arrival> arrivals) {
        this.settlement = settlement;
        this.findings = findings;
        this.arrivals = arrivals;
    }

    /**
     * Judges an event that committed.
     *
     * @param asked how many rows that were asked for have its id: more than one where the table's primary key is wider
     * @param neighbours how many other rows have it
     */
    void committed(CommittedEvent event, long asked, long neighbours, Sightings seen) {
        committed(event, asked, neighbours, seen, 0);
    }

    /** The same for an event that was also replayed. A replay rewrites the row, so its commit order is unknown. */
    void committed(CommittedEvent event, long asked, long neighbours, Sightings seen, long replays) {
        long rows = asked + neighbours;
        committed += asked;
        if (asked > 0) {
            count(event, rows, seen, replays);
        }
        // A dead letter gives up its order, and when it is sent again it comes late on purpose.
        if (seen.events() == 0 || seen.deadLetters() > 0) {
            return;
        }
        Sequence sequence = event.sequence();
        if (sequence == null || rows > 1 || replays > 0) {
            withoutSequence += asked;
            return;
        }
        for (Position position : seen.firstInEachLane()) {
            arrivals.accept(
                    new Arrival(event.aggregate(), position, sequence, event.id(), event.retained(), event.asked()));
        }
    }

    /** Judges records with an id that no row has. */
    void withoutRow(UUID id, Sightings seen) {
        if (settlement.everyRow() && !seen.onlyLater()) {
            report(Kind.UNKNOWN, id, seen.first(), 1);
        }
    }

    /** Judges the arrivals that were handed back, now in {@link Arrival#ORDER}. */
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
        return new Tally(committed, found, sentAgain, withoutSequence, tied, ordered, spreadAggregates);
    }

    private void count(CommittedEvent event, long rows, Sightings seen, long replays) {
        if (seen.total() + replays < rows) {
            report(settlement.ofUnseen(event), event.id(), null, rows - seen.total() - replays);
        }
        // Each attempt to send a dead letter again may have left another one, which no consumer of the event has seen.
        long repeats = Math.max(0, (seen.events() > 0 ? seen.events() : seen.deadLetters()) - rows);
        if (repeats > 0) {
            report(Kind.DUPLICATED, event.id(), seen.first(), repeats);
        }
        if (seen.deadLetters() > 0) {
            if (seen.events() + replays == 0) {
                report(Kind.DEAD_LETTERED, event.id(), seen.first(), 1);
            } else {
                sentAgain++;
            }
        }
    }

    private void report(Kind kind, UUID id, @Nullable Position at, long times) {
        found.merge(kind, times, Long::sum);
        findings.accept(new Finding(kind, id, at, times));
    }
}
