package io.outboxcdc.health.state;

/**
 * Slots have no id, so a recreated one is recognized by a drop in {@code pg_stat_replication_slots.total_txns}.
 *
 * @param countedSince changes when the statistics are reset or lost in a crash
 */
public record SlotIdentity(String countedSince, long transactions) {

    /** Whether the slot was recreated. This cannot be detected if the old slot had decoded nothing. */
    boolean isReplacedBy(SlotIdentity later) {
        return countedSince.equals(later.countedSince) && later.transactions < transactions;
    }
}
