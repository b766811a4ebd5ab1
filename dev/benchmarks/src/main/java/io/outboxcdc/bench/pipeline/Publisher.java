package io.outboxcdc.bench.pipeline;

/** The contenders: ways to get events out of the outbox. */
public enum Publisher {
    OURS("ours"),
    /** With {@code on.invalid.event=hold}. */
    OURS_HOLD("ours-hold"),
    STOCK_TUNED("stock-tuned"),
    STOCK_DEFAULT("stock-default"),
    RELAY("relay"),
    /** Reads the slot and discards the rows, which shows the limit that PostgreSQL sets. */
    RAW_SLOT("raw-slot"),
    /** With the README's short configuration. */
    OURS_MINIMAL("ours-minimal"),
    /** The README's configuration, with the lines that the manual suggests for distant brokers. */
    OURS_DISTANT("ours-distant"),
    /** Tuned for latency: it neither pauses between polls nor lingers. */
    STOCK_EAGER("stock-eager");

    private final String label;

    Publisher(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
