package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.RecoveryOption;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that decide which changes a connector receives, with Debezium's defaults. */
record CaptureSettings(Configuration config) {

    private static final String TABLES = "table.include.list";
    private static final List<String> FILTERS =
            List.of(TABLES, "table.exclude.list", "schema.include.list", "schema.exclude.list");

    /** The pattern of the shipped files, which matches no prefix. */
    private static final String NO_MESSAGES = "(?!)";

    String plugin() {
        return keyword("plugin.name", "decoderbufs");
    }

    /** Whether Debezium would add the tables that pass the filters to the publication, or create it with them. */
    boolean autoPublishes(boolean publicationExists) {
        String mode = keyword("publication.autocreate.mode", "all_tables");
        return mode.equals("filtered") || (mode.equals("all_tables") && !publicationExists);
    }

    /** Debezium's default takes a snapshot. */
    boolean namesSnapshotMode() {
        return !text("snapshot.mode").isEmpty();
    }

    boolean namesOutbox() {
        return !text(OutboxName.OPTION).isEmpty();
    }

    /** Whether the operator states that the rows before this position of the slot were delivered. */
    boolean statesDeliveryBefore(String position) {
        return text(RecoveryOption.ROWS_DELIVERED).equalsIgnoreCase(position);
    }

    boolean hasIncludeList() {
        return !text(TABLES).isEmpty();
    }

    /** The table filters that are set, as {@code key=value}. */
    String filters() {
        return FILTERS.stream()
                .filter(key -> !text(key).isEmpty())
                .map(key -> key + "=" + text(key))
                .collect(Collectors.joining(" and "));
    }

    /** Whether the connector may exist for logical messages, which need no table. */
    boolean mayWantMessages() {
        String prefixes = text("message.prefix.include.list");
        return prefixes.isEmpty() ? !routesOnlyRows() : !prefixes.equals(NO_MESSAGES);
    }

    /** The settings of each transform that routes events, which can be Debezium's. */
    List<Configuration> routers() {
        return transforms()
                .filter(this::isRouter)
                .map(prefix -> config.subset(prefix, true))
                .toList();
    }

    private boolean routesOnlyRows() {
        return transforms()
                .allMatch(prefix ->
                        isRouter(prefix) && text(prefix + "message.prefix").isEmpty());
    }

    private Stream<String> transforms() {
        return Stream.of(text("transforms").split(",", -1)).map(alias -> "transforms." + alias.strip() + ".");
    }

    private boolean isRouter(String prefix) {
        return text(prefix + "type").matches("(.*\\.)?(Outbox|Event)Router");
    }

    private String keyword(String key, String byDefault) {
        return text(key).isEmpty() ? byDefault : text(key).toLowerCase(Locale.ROOT);
    }

    private String text(String key) {
        return config.getString(key, "").strip();
    }
}
