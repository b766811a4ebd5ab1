package io.outboxcdc.router.internal.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.jdbc.JdbcConfiguration;
import io.debezium.relational.TableId;

import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The connector's settings that continuity depends on.
 *
 * @param trustsSlot whether the operator told Debezium to follow the slot wherever it is
 * @param slotMayLead whether the slot can pass the offset without that being a fault
 */
public record StreamSettings(
        String connector,
        String slot,
        String publication,
        boolean pgoutput,
        boolean trustsSlot,
        boolean slotMayLead,
        JdbcConfiguration jdbc,
        Predicate<TableId> captures) {

    private static final String FLUSH_MODE = "lsn.flush.mode";

    public static StreamSettings of(Configuration config, PostgresConnectorConfig parsed) {
        boolean trustsSlot =
                Set.of("trust_slot", "trust_greater_lsn").contains(keyword(config, "offset.mismatch.strategy"));
        // A Debezium without the option may leave the driver to confirm keepalives.
        boolean driverConfirms = PostgresConnectorConfig.ALL_FIELDS.fieldWithName(FLUSH_MODE) == null
                || keyword(config, FLUSH_MODE).equals("connector_and_driver");
        return new StreamSettings(
                config.getString("name", "NAME"),
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                config.getString(PostgresConnectorConfig.PUBLICATION_NAME),
                keyword(config, "plugin.name").equals("pgoutput"),
                trustsSlot,
                trustsSlot || driverConfirms,
                parsed.getJdbcConfig(),
                parsed.getTableFilters().dataCollectionFilter()::isIncluded);
    }

    private static String keyword(Configuration config, String key) {
        return config.getString(key, "").strip().toLowerCase(Locale.ROOT);
    }
}
