package io.outboxcdc.admin.internal.state;

/**
 * Slots have no id, so a recreated one is recognized by a drop in {@code pg_stat_replication_slots.total_txns}.
 *
 * @param countedSince changes when the statistics are reset or lost in a crash
 */
public record SlotIdentity(String countedSince, long transactions) {

    /** Misses a slot that was replaced before it had decoded anything. */
    boolean isReplacedBy(SlotIdentity later) {
        return countedSince.equals(later.countedSince) && later.transactions < transactions;
    }
}
