package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.postgresql.PostgresSourceInfoStructMaker;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Debezium's source block, with one schema object for all instances. A task creates two instances, one for the envelope's schema and one
 * for its values, and Connect would compare their schemas field by field for every record.
 */
public final class SharedSourceSchema extends PostgresSourceInfoStructMaker {

    private static final String OPTION = "sourceinfo.struct.maker";

    /** Release 0.2.0 stored this name in task configurations, which outlive an upgrade. */
    private static final String FORMER_NAME = "io.outboxcdc.router.internal.tuning.SharedSourceSchema";

    private static final Map<Schema, Schema> SCHEMAS = new ConcurrentHashMap<>();

    private @Nullable Schema shared;

    /** Sets this class as {@code sourceinfo.struct.maker}, unless the user has configured another. */
    public static void addTo(Map<String, String> settings) {
        settings.remove(OPTION, FORMER_NAME);
        settings.putIfAbsent(OPTION, SharedSourceSchema.class.getName());
    }

    @Override
    public void init(String connector, String version, CommonConnectorConfig config) {
        super.init(connector, version, config);
        shared = SCHEMAS.computeIfAbsent(super.schema(), schema -> schema);
    }

    @Override
    public Schema schema() {
        return Objects.requireNonNull(shared, "init was not called");
    }
}
