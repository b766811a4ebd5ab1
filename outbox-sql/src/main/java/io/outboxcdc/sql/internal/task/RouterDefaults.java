package io.outboxcdc.sql.internal.task;

/** The defaults of the router's options that the tools and the relay need too. The tools cannot load the plugin's {@code RouterOption}. */
public final class RouterDefaults {

    public static final String ID_COLUMN = "id";
    public static final String KEY_COLUMN = "aggregateid";
    public static final String AGGREGATE_TYPE_COLUMN = "aggregatetype";
    public static final String EVENT_TYPE_COLUMN = "type";
    public static final String PAYLOAD_COLUMN = "payload";

    // Unlike Debezium's router, ours also tries these names for a column that is not configured.
    public static final String KEY_FALLBACK = "aggregate_id";
    public static final String AGGREGATE_TYPE_FALLBACK = "aggregate_type";
    public static final String EVENT_TYPE_FALLBACK = "event_type";

    public static final String TOPIC_REGEX = "(?<routedByValue>.*)";
    public static final String TOPIC_REPLACEMENT = "outbox.event.${routedByValue}";
    public static final String DEAD_LETTER_TOPIC = "outbox.dead-letter";
    public static final int MAX_RECORD_BYTES = 1_000_000;

    /** What a batch's header and a record's framing add to the size that the router counts. */
    public static final int FRAMING_BYTES = 100;

    /** With {@code stock.compatible}: whatever a producer accepts by default. */
    public static final int STOCK_MAX_RECORD_BYTES = 1_048_576 - FRAMING_BYTES;

    private RouterDefaults() {}
}
