package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** One turn at the lanes of a scheduler, and within it the search for the message that spoils it. Serves one thread at a time. */
final class Search {

    private final LaneScheduler lanes;
    private final LaneScheduler.Turn turn;
    private long end = Long.MAX_VALUE;
    private @Nullable Blamed blamed;

    Search(LaneScheduler lanes) {
        this.lanes = lanes;
        this.turn = lanes.next();
    }

    /** The message that has failed, and how. */
    record Blamed(StoredMessage message, Throwable reason) {}

    LaneScheduler lanes() {
        return lanes;
    }

    LaneScheduler.Turn turn() {
        return turn;
    }

    /** The seq before which to end. */
    long end() {
        return end;
    }

    @Nullable
    Blamed blamed() {
        return blamed;
    }

    boolean isNarrowed() {
        return end < Long.MAX_VALUE || blamed != null;
    }

    /**
     * Takes the last message out, or half of them when it may be any. What is left is blamed, unless the session ended while
     * others were to come: then it is tried alone, since the database may have gone away by itself.
     *
     * @param tried what was worked on, in this order; one at least
     */
    void narrow(List<StoredMessage> tried, HandlerFailure failure) {
        StoredMessage last = tried.get(tried.size() - 1);
        if (tried.size() > 1) {
            end = (failure.isAtCommit() ? tried.get(tried.size() / 2) : last).seq();
        } else if (failure.isSessionOver() && end > last.seq() + 1) {
            end = last.seq() + 1;
        } else {
            blamed = new Blamed(last, failure.reason());
        }
    }
}
