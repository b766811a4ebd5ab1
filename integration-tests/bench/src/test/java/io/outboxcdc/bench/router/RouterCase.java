package io.outboxcdc.bench.router;

import java.util.Locale;
import java.util.Map;

/**
 * One way to use the routers. Each case gives both the same records; options differ only where the routers have different
 * names for the same work.
 */
@SuppressWarnings("ImmutableEnumChecker") // the fields are immutable; @Immutable would need a dependency
public enum RouterCase {
    DEFAULT_OPTIONS(
            "no option set, 240 bytes of jsonb", new RowShape("Order", Payloads.ORDER, null), Map.of(), Map.of()),
    HEADERS_COLUMN(
            "jsonb headers of three members: ours makes three headers, the stock router copies the column as one",
            new RowShape("Order", Payloads.ORDER, Payloads.HEADERS),
            Map.of("table.field.event.headers", "headers"),
            Map.of("table.fields.additional.placement", "headers:header")),
    SMALL_PAYLOAD("no option set, 20 bytes", new RowShape("Order", Payloads.SMALL, null), Map.of(), Map.of()),
    LARGE_PAYLOAD("no option set, 64 kB", new RowShape("Order", Payloads.LARGE, null), Map.of(), Map.of()),
    EXPANDED_PAYLOAD(
            "table.expand.json.payload, a document of 4 kB",
            new RowShape("Order", Payloads.DOCUMENT, null),
            Map.of("table.expand.json.payload", "true"),
            Map.of("table.expand.json.payload", "true")),
    DEAD_LETTER(
            "an aggregate type that makes no legal topic: ours writes a dead letter, the stock router hands on a record"
                    + " that no broker takes",
            new RowShape("Order Item", Payloads.ORDER, null),
            Map.of("on.invalid.event", "dead-letter"),
            Map.of());

    /** The name in reports and on the command line. */
    public final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** What is measured, in a few words. */
    public final String description;

    final RowShape row;
    final Map<String, String> oursOptions;
    final Map<String, String> stockOptions;

    RouterCase(String description, RowShape row, Map<String, String> oursOptions, Map<String, String> stockOptions) {
        this.description = description;
        this.row = row;
        this.oursOptions = oursOptions;
        this.stockOptions = stockOptions;
    }
}
