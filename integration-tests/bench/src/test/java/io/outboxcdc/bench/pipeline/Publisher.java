package io.outboxcdc.bench.pipeline;

import java.util.Locale;

/** The contenders: ways to get events out of the outbox. */
public enum Publisher {
    /** The shipped connector file. */
    OURS,
    /** With {@code on.invalid.event=dead-letter}, which shows what holding costs while nothing is held. */
    OURS_DEAD_LETTER,
    STOCK_TUNED,
    STOCK_DEFAULT,
    RELAY,
    /** Reads the slot and discards the rows, which shows the limit that PostgreSQL sets. */
    RAW_SLOT,
    /** Tuned for latency: it neither pauses between polls nor lingers. */
    STOCK_EAGER,
    /** Only this and the next contender compress, so they are compared with each other. */
    OURS_LZ4,
    STOCK_LZ4;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
