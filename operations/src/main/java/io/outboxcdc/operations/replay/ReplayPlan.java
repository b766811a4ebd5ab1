package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.pipeline.model.ColumnRole;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a replay would do: a pure function of the request, the tables and the slots.
 *
 * @param blockers why it must not run
 * @param events the rows to replay; counted only if there is no blocker
 * @param later how many of the events were not selected, but follow a selected one in a topic that may be compacted
 * @param compacted the compacted topics; empty if that is unknown
 * @param rate the maximum events per second
 * @param skipped the other selected rows
 * @param orders what orders the rows that have no commit timestamp
 */
public record ReplayPlan(
        List<String> blockers,
        long events,
        long later,
        Optional<List<String>> compacted,
        int rate,
        List<Skipped> skipped,
        List<InsertOrder> orders) {

    private static final int MAX_BATCH = 5_000;

    static ReplayPlan of(ReplaySelection selection, int rate, List<MappedTable> tables, List<String> lostSlots) {
        List<String> blockers = new ArrayList<>();
        for (MappedTable table : tables) {
            if (!ReplayCount.fits(table)) {
                blockers.add("Table " + table.name()
                        + " has no JSON or text headers column for the replay marker. Add one, and name it in OutboxRouter's "
                        + ColumnRole.HEADERS.option() + ".");
            }
            if (selection.needsTime() && table.time().isEmpty()) {
                blockers.add(
                        "Table " + table.name()
                                + " has no created_at or table.field.event.timestamp column. Select by id or aggregate instead.");
            }
        }
        if (!lostSlots.isEmpty() && !tables.stream().allMatch(MappedTable::isRelayed)) {
            blockers.add(undeliverable("replay", lostSlots));
        }
        return new ReplayPlan(List.copyOf(blockers), 0, 0, Optional.empty(), rate, List.of(), List.of());
    }

    /** Why an operation that reinserts rows is refused. */
    public static String undeliverable(String operation, List<String> lostSlots) {
        return "Slot " + String.join(", ", lostSlots) + " is lost or missing, so a " + operation
                + " would not be delivered. Check --connector, or run outboxctl slot recover.";
    }

    ReplayPlan withEvents(long count, long following, Optional<List<String>> topics, List<Skipped> others) {
        return new ReplayPlan(blockers, count, following, topics, rate, others, orders);
    }

    ReplayPlan withOrders(List<InsertOrder> used) {
        return new ReplayPlan(blockers, events, later, compacted, rate, skipped, used);
    }

    int batchSize() {
        return Math.min(rate, MAX_BATCH);
    }

    long batches() {
        return (events + batchSize() - 1) / batchSize();
    }

    /** From the start of one batch to the start of the next. */
    Duration interval() {
        return Duration.ofSeconds(batchSize()).dividedBy(rate);
    }
}
