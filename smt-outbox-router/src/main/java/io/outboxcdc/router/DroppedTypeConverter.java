package io.outboxcdc.router;

import io.debezium.connector.postgresql.PostgresType;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.outboxcdc.router.internal.smt.decode.Column;
import org.apache.kafka.connect.data.SchemaBuilder;

import java.util.Map;
import java.util.Properties;

/**
 * Keeps a column whose enum or domain was dropped before the connector read the row. Debezium looks types up in the current catalog
 * and omits such a column, which the router cannot tell from a wrong option. The value is PostgreSQL's text, or null if
 * Debezium does not supply it; {@code include.unknown.datatypes=true} makes it do so.
 *
 * <p>{@link OutboxConnector} adds this converter itself. With the stock connector, list it in {@code converters}.
 */
public final class DroppedTypeConverter implements CustomConverter<SchemaBuilder, RelationalColumn> {

    private static final String ALIAS = "outboxDroppedTypes";

    /** Called by Debezium. */
    public DroppedTypeConverter() {}

    /**
     * Adds this converter after the configured ones, because Debezium takes the first that claims a column. Task configurations
     * of 0.2.0 already have it.
     */
    static void addTo(Map<String, String> settings) {
        if (settings.put(ALIAS + ".type", DroppedTypeConverter.class.getName()) == null) {
            settings.merge("converters", ALIAS, (own, ours) -> own.isBlank() ? ours : own + "," + ours);
        }
    }

    @Override
    public void configure(Properties options) {}

    @Override
    public void converterFor(RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
        if (column.nativeType() == PostgresType.UNKNOWN.getOid()) {
            registration.register(
                    SchemaBuilder.string().name(Column.DROPPED_TYPE).optional(),
                    value -> value instanceof String ? value : null);
        }
    }
}
