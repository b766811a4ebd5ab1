package io.outboxcdc.delivery.topic;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reduces a record's key or value to a digest of its text, which PostgreSQL can compute for a column too. The digest is empty for
 * binary formats, and for records whose id is too long to come from a sequence. Not thread-safe.
 */
public final class ContentDigest implements Deserializer<byte[]> {
    private static final byte[] NONE = new byte[0];
    private static final int BYTES = 8;
    private static final int UUID_LENGTH = 36;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final MessageDigest sha256;

    public ContentDigest() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must provide SHA-256", e);
        }
    }

    /** A scanner whose records have digests in place of their keys and values. */
    public static TopicScanner scanner(Map<?, ?> client, boolean readUncommitted) {
        return TopicScanner.reducing(client, readUncommitted, new ContentDigest());
    }

    /** SQL for the digest of a column. */
    public static String sql(String column) {
        return "substr(sha256(convert_to(%s::text, 'UTF8')), 1, %d)".formatted(column, BYTES);
    }

    /** Whether both digests are known, and differ. */
    public static boolean differ(byte @Nullable [] ofRecord, byte @Nullable [] ofColumn) {
        return ofRecord != null
                && ofRecord.length > 0
                && ofColumn != null
                && !Arrays.equals(ofRecord, 0, BYTES, ofColumn, 0, BYTES)
                && !Arrays.equals(ofRecord, ofRecord.length - BYTES, ofRecord.length, ofColumn, 0, BYTES);
    }

    /** Whether both digests are known, and equal. */
    public static boolean match(byte @Nullable [] ofRecord, byte @Nullable [] ofColumn) {
        return ofRecord != null && ofRecord.length > 0 && ofColumn != null && !differ(ofRecord, ofColumn);
    }

    @Override
    public byte[] deserialize(String topic, Headers headers, ByteBuffer data) {
        // The raw length spares most pipelines the decoding of a header for each key and value.
        Header id = headers.lastHeader(HeaderText.ID);
        if (id == null
                || id.value() == null
                || id.value().length == UUID_LENGTH
                || HeaderText.of(headers, HeaderText.ID).orElse("").length() >= UUID_LENGTH) {
            return NONE;
        }
        for (Header header : headers) {
            // With its schema id in a header, a short Avro string can look like text.
            if (header.key().startsWith("apicurio.") || header.key().endsWith("_schema_id")) {
                return NONE;
            }
        }
        byte[] bytes = new byte[data.remaining()];
        data.duplicate().get(bytes);
        return deserialize(topic, bytes);
    }

    @Override
    public byte[] deserialize(String topic, byte[] data) {
        String text = new String(data, UTF_8);
        if (text.chars().anyMatch(character -> character < '\t' || character == '\uFFFD')) {
            return NONE;
        }
        byte[] plain = Arrays.copyOf(sha256.digest(data), BYTES);
        // Quotes or an envelope come from JsonConverter, or from the column itself, so such text has a digest for each
        // reading.
        return unwrapped(text)
                .map(inner -> ByteBuffer.allocate(2 * BYTES)
                        .put(plain)
                        .put(sha256.digest(inner.getBytes(UTF_8)), 0, BYTES)
                        .array())
                .orElse(plain);
    }

    private static Optional<String> unwrapped(String text) {
        if (!text.startsWith("\"") && !text.startsWith("{\"schema")) {
            return Optional.empty();
        }
        try {
            JsonNode json = JSON.readTree(text);
            return Optional.of((json.isObject() ? json.path("payload") : json).asText());
        } catch (JsonProcessingException notJson) {
            return Optional.empty();
        }
    }
}
