package io.outboxcdc.client.inbox;

import java.util.List;

/** The checkpoint of an assigned partition, and how far the partition has been polled. Not thread-safe. */
final class PartitionProgress {

    private Checkpoint checkpoint;
    private long polledTo;
    private boolean pending;

    PartitionProgress(Checkpoint checkpoint, long position) {
        this.checkpoint = checkpoint;
        this.polledTo = position;
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    /** Whether the application has polled records that it has not passed to the inbox yet. */
    boolean hasPendingRecords() {
        return pending;
    }

    /**
     * Records a poll. Offsets that go back without a seek can belong to other records, as in a recreated topic, so they start a
     * new range.
     */
    void polled(long first, long next) {
        if (first < Math.max(polledTo, checkpoint.current().first())) {
            checkpoint = checkpoint.restartedAt(first);
        }
        polledTo = next;
        pending = true;
    }

    void catchUpWith(List<OffsetRange> stored) {
        checkpoint = checkpoint.caughtUpWith(stored);
    }

    /** The checkpoint to extend. An empty range gets a new id, since an earlier attempt or owner may have inserted a row for it. */
    Checkpoint beginClaim() {
        if (checkpoint.current().isEmpty()) {
            checkpoint = checkpoint.restartedAt(checkpoint.current().first());
        }
        return checkpoint;
    }

    void sought(long offset) {
        polledTo = Math.min(polledTo, offset);
        pending = false;
    }

    void claimedTo(long next) {
        checkpoint = checkpoint.advancedTo(next);
        pending = next < polledTo;
    }
}
