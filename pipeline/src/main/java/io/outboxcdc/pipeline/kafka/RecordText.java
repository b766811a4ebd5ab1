package io.outboxcdc.pipeline.kafka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads text from records, whichever of Connect's converters wrote it. */
public final class RecordText {

    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private RecordText() {}

    /** The last header of that name; empty when it is missing or null. */
    public static Optional<String> header(Headers headers, String name) {
        return Optional.ofNullable(headers.lastHeader(name))
                .map(Header::value)
                .map(bytes -> unwrap(new String(bytes, UTF_8)));
    }

    /** A key or value that was read as bytes; empty for null. */
    public static String of(@Nullable Object part) {
        return part instanceof byte[] bytes ? from(bytes, AvroString.guessStart(bytes)) : "";
    }

    /** The record's key. Only Apicurio's header tells a short Avro string from plain text. */
    public static String key(ConsumerRecord<?, ?> record) {
        return record.key() instanceof byte[] bytes && record.headers().lastHeader("apicurio.key.encoding") != null
                ? from(bytes, AvroString.start(bytes))
                : of(record.key());
    }

    private static String from(byte[] bytes, int start) {
        return unwrap(new String(bytes, start, bytes.length - start, UTF_8));
    }

    /** Removes the quotes or the schema envelope that {@code JsonConverter} or Apicurio's {@code ExtJsonConverter} adds. */
    public static String unwrap(String text) {
        if (!text.startsWith("\"") && !text.startsWith("{\"schema\":") && !text.startsWith("{\"schemaId\":")) {
            return text;
        }
        try {
            JsonNode json = JSON.readTree(text);
            JsonNode value = json.isObject() ? json.path("payload") : json;
            return value.isValueNode() ? unwrap(value.asText()) : text;
        } catch (JsonProcessingException notJson) {
            return text;
        }
    }
}
