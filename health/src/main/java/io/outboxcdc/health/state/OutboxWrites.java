package io.outboxcdc.health.state;

/**
 * The server's counters for a slot's outboxes.
 *
 * @param inserted includes rows that were rolled back
 * @param committed live plus deleted rows, which a rollback leaves unchanged but ANALYZE may correct
 */
public record OutboxWrites(long inserted, long committed) {

    boolean showsEventsSince(OutboxWrites earlier) {
        return inserted > earlier.inserted && committed != earlier.committed;
    }
}
