package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Narrows a failed batch of stored messages down to the message that causes the failure. Not thread-safe. */
final class FailureSearch {

    private final LaneScheduler lanes;
    private final List<LaneHead> heads;
    private final int limit;
    private long end = Long.MAX_VALUE;
    private @Nullable Culprit culprit;

    FailureSearch(LaneScheduler lanes, List<LaneHead> heads) {
        this.lanes = lanes;
        this.heads = heads;
        this.limit = lanes.batchSize();
    }

    /** The message that caused the failure, and its exception. */
    record Culprit(StoredMessage message, Throwable reason) {}

    LaneScheduler scheduler() {
        return lanes;
    }

    /** The batch's lanes, which stay reserved until the search ends. */
    List<LaneHead> heads() {
        return heads;
    }

    /** The maximum number of messages in the batch. */
    int limit() {
        return limit;
    }

    /** The exclusive upper bound on {@code seq} for the next try. */
    long endSeq() {
        return end;
    }

    @Nullable
    Culprit culprit() {
        return culprit;
    }

    boolean isNarrowed() {
        return end < Long.MAX_VALUE || culprit != null;
    }

    /**
     * Excludes the last message from the batch, or the second half if the commit failed, since any message can cause
     * that. A single remaining message is the cause. If it lost its connection, it first gets one try alone, because
     * the outage may have been unrelated.
     *
     * @param tried the messages passed to the handler, in order; at least one
     */
    void narrow(List<StoredMessage> tried, HandlerFailure failure) {
        StoredMessage last = tried.getLast();
        if (tried.size() > 1) {
            end = (failure.isAtCommit() ? tried.get(tried.size() / 2) : last).seq();
        } else if (failure.isDisconnected() && end > last.seq() + 1) {
            end = last.seq() + 1;
        } else {
            culprit = new Culprit(last, failure.reason());
        }
    }
}
