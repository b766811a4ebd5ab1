package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.relational.TableId;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The connector's settings that continuity depends on.
 *
 * @param trustsSlot whether the operator told Debezium to follow the slot wherever it is
 * @param slotMayLead whether the slot can pass the offset without that being a fault
 * @param embedded whether these are settings for Debezium's embedded engine
 */
public record StreamSettings(
        String connector,
        String slot,
        String publication,
        boolean pgoutput,
        boolean trustsSlot,
        boolean slotMayLead,
        boolean embedded,
        JdbcConfiguration jdbc,
        Predicate<TableId> captures) {

    public static StreamSettings of(Configuration config, PostgresConnectorConfig parsed) {
        UnaryOperator<String> options = key -> config.getString(key, "");
        return new StreamSettings(
                config.getString("name", "NAME"),
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                config.getString(PostgresConnectorConfig.PUBLICATION_NAME),
                options.apply("plugin.name").strip().equalsIgnoreCase("pgoutput"),
                GapRule.trustsSlot(options),
                GapRule.letsSlotLead(options),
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
}
