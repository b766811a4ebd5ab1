package io.outboxcdc.demo.bench.pipeline;

import java.util.Locale;

/** The contenders: ways to get events out of the outbox. */
public enum Publisher {
    OURS,
    /** With {@code on.invalid.event=dead-letter}, which shows what holding costs while nothing is held. */
    OURS_DEAD_LETTER,
    STOCK_TUNED,
    STOCK_DEFAULT,
    RELAY,
    /** Reads the slot and discards the rows, which shows the limit that PostgreSQL sets. */
    RAW_SLOT,
    /** With the README's short configuration. */
    OURS_MINIMAL,
    /** The README's configuration, with the lines that the manual suggests for distant brokers. */
    OURS_DISTANT,
    /** Tuned for latency: it neither pauses between polls nor lingers. */
    STOCK_EAGER;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
