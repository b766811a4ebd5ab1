package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The settings of a PostgreSQL connector: which slot it reads and which changes it receives, with Debezium's defaults.
 *
 * @param trustsSlot whether the operator told Debezium to follow the slot wherever it is
 * @param slotMayLead whether the slot can pass the offset without that being a fault
 * @param embedded whether these are settings for Debezium's embedded engine
 */
public record StreamSettings(
        ConnectorSettings options,
        String connector,
        String slot,
        String publication,
        boolean pgoutput,
        boolean trustsSlot,
        boolean slotMayLead,
        boolean embedded,
        JdbcConfiguration jdbc,
        Predicate<TableId> captures) {

    private static final String TABLES = "table.include.list";

    private static final List<String> FILTERS =
            List.of(TABLES, "table.exclude.list", "schema.include.list", "schema.exclude.list");

    /** The pattern of the shipped files, which matches no prefix. */
    private static final String NO_MESSAGES = "(?!)";

    public static StreamSettings of(Configuration config, PostgresConnectorConfig parsed) {
        ConnectorSettings options = ConnectorSettings.of(config.asMap());
        UnaryOperator<String> raw = key -> config.getString(key, "");
        return new StreamSettings(
                options,
                config.getString("name", "NAME"),
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                config.getString(PostgresConnectorConfig.PUBLICATION_NAME),
                options.keyword("plugin.name").equals("pgoutput"),
                GapRule.trustsSlot(raw),
                GapRule.letsSlotLead(raw),
                config.hasKey("offset.storage"),
                parsed.getJdbcConfig(),
                parsed.getTableFilters().dataCollectionFilter()::isIncluded);
    }

    /** Whether the table's outbox is in the publication by name, or passes the connector's filters. */
    public boolean includesOutboxOf(StoredTable table) {
        return table.publications().contains(publication())
                || captures()
                        .test(new TableId(
                                null, table.outbox().schema(), table.outbox().table()));
    }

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
        return !options.text("snapshot.mode").isEmpty();
    }

    boolean namesOutbox() {
        return !options.text(OutboxName.OPTION).isEmpty();
    }

    /** Whether the operator states that the rows before this position of the slot were delivered. */
    boolean statesDeliveryBefore(String position) {
        return options.text(RecoveryOption.ROWS_DELIVERED).equalsIgnoreCase(position);
    }

    boolean hasIncludeList() {
        return !options.text(TABLES).isEmpty();
    }

    /** The table filters that are set, as {@code key=value}. */
    String filters() {
        return FILTERS.stream()
                .filter(key -> !options.text(key).isEmpty())
                .map(key -> key + "=" + options.text(key))
                .collect(Collectors.joining(" and "));
    }

    /** Whether the connector may exist for logical messages, which need no table. */
    boolean mayWantMessages() {
        String prefixes = options.text("message.prefix.include.list");
        return prefixes.isEmpty() ? !routesOnlyRows() : !prefixes.equals(NO_MESSAGES);
    }

    /** The settings of each transform that routes events, which can be Debezium's. */
    List<Configuration> eventRouters() {
        return options.transforms().stream()
                .filter(this::isRouter)
                .map(options::transform)
                .toList();
    }

    private boolean routesOnlyRows() {
        return options.transforms().stream()
                .allMatch(prefix -> isRouter(prefix)
                        && options.text(prefix + "message.prefix").isEmpty());
    }

    private boolean isRouter(String prefix) {
        return options.text(prefix + "type").matches("(.*\\.)?(Outbox|Event)Router");
    }

    private String keyword(String key, String byDefault) {
        return options.text(key).isEmpty() ? byDefault : options.keyword(key);
    }
}
