package io.outboxcdc.router;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.DecimalFormat;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.json.JsonConverterConfig;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes strings as UTF-8, bytes unchanged, and null as a tombstone. A JSON payload therefore reaches Kafka without
 * being parsed or quoted. Other values, such as heartbeats and transaction records, are written as JSON.
 *
 * <p>Accepts the options of {@link JsonConverter} for those values, except that {@code schemas.enable} is always false, and
 * a value's {@code decimal.format} defaults to {@code NUMERIC}. Thread-safe once configured.
 */
public final class OutboxConverter implements Converter {

    private final JsonConverter json = new JsonConverter();

    /** Called by Kafka Connect. */
    public OutboxConverter() {}

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        Map<String, Object> options = new HashMap<>(configs);
        options.put(JsonConverterConfig.SCHEMAS_ENABLE_CONFIG, false);
        // A key keeps its form, which selects its partition.
        if (!isKey) {
            options.putIfAbsent(JsonConverterConfig.DECIMAL_FORMAT_CONFIG, DecimalFormat.NUMERIC.name());
        }
        json.configure(options, isKey);
    }

    /**
     * @param schema may be null
     * @return null for a null value
     * @throws org.apache.kafka.connect.errors.DataException if the value does not fit its schema
     */
    @Override
    public byte @Nullable [] fromConnectData(String topic, @Nullable Schema schema, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (value instanceof String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        if (value instanceof ByteBuffer buffer) {
            return Utils.toArray(buffer.duplicate());
        }
        return json.fromConnectData(topic, schema, value);
    }

    /** Returns valid UTF-8 as a string, and anything else as bytes. JSON is not parsed. */
    @Override
    public SchemaAndValue toConnectData(String topic, byte @Nullable [] value) {
        if (value == null) {
            return SchemaAndValue.NULL;
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
            return new SchemaAndValue(Schema.OPTIONAL_STRING_SCHEMA, text);
        } catch (CharacterCodingException e) {
            return new SchemaAndValue(Schema.OPTIONAL_BYTES_SCHEMA, value);
        }
    }

    @Override
    public ConfigDef config() {
        return json.config();
    }

    @Override
    public void close() {
        json.close();
    }

    @Override
    public String version() {
        return RouterVersion.VALUE;
    }
}
