package io.outboxcdc.router.internal.connector.hold;

import java.util.OptionalLong;

/**
 * Numbers a stream's offsets and ledger changes with rising <i>steps</i>, and knows which ledger changes Kafka has made final. Only
 * {@link #committed} may be called by another thread than the task's.
 */
final class HoldSteps {
    private long last;
    private long offered; // the last one of a poll that succeeded
    private long written; // no later step has changed the ledger
    private long purged; // the ledger is final up to here
    private volatile long committed; // the one in Kafka's stored offset

    HoldSteps(long first, long purged) {
        this.last = first;
        this.offered = first;
        this.written = first;
        this.purged = purged;
    }

    long next() {
        return ++last;
    }

    long lastOffered() {
        return offered;
    }

    void markOffered() {
        offered = last;
    }

    void markWritten() {
        written = last;
    }

    void committed(long step) {
        committed = step;
    }

    /** The step up to which to purge the ledger; empty unless it was both written and committed beyond the last purge. */
    OptionalLong purgeable() {
        long upTo = Math.min(committed, offered); // the stored offset may be that of a later task
        return Math.min(written, upTo) > purged ? OptionalLong.of(upTo) : OptionalLong.empty();
    }

    void purged(long step) {
        purged = step;
    }
}
