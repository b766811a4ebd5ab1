package io.outboxcdc.admin.internal.state;

/**
 * What tells a slot from a later one of the same name, since PostgreSQL gives slots no number: its count of decoded transactions,
 * which begins at zero with a new slot.
 *
 * @param countedSince when the server began to count, for this slot and for all; it changes when counts are lost in a crash, or reset
 * @param transactions how many were decoded
 * @see <a href="https://www.postgresql.org/docs/current/monitoring-stats.html#MONITORING-PG-STAT-REPLICATION-SLOTS-VIEW">The view
 *     pg_stat_replication_slots</a>
 */
public record SlotIdentity(String countedSince, long transactions) {

    /** Whether the slot of a later reading is another one. A slot that was replaced before it had decoded anything looks the same. */
    boolean isReplacedBy(SlotIdentity later) {
        return countedSince.equals(later.countedSince) && later.transactions < transactions;
    }
}
