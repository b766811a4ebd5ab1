package io.outboxcdc.pipeline.kafka;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** Recognizes a string that an Avro converter wrote, without its registry: an optional schema id and union branch, then the exact length. */
    static final class AvroString {

        /** A zero byte and Confluent's or Apicurio's schema id. Apicurio can also put the id into a header. */
        private static final List<Integer> ID_BYTES = List.of(5, 9);

        private static final int MAX_VARINT_BYTES = 5;

        private AvroString() {}

        /** As {@link #start}, for bytes that may be plain text, whose first character can equal its length by chance. */
        static int guessStart(byte[] bytes) {
            return bytes.length == 0 || bytes[0] >= ' ' || (bytes[0] >= '\t' && bytes[0] <= '\r') ? 0 : start(bytes);
        }

        /** The index at which an Avro string's text starts; 0 if the bytes are not an Avro string. */
        static int start(byte[] bytes) {
            return Stream.concat(ID_BYTES.stream().filter(at -> at < bytes.length && bytes[0] == 0), Stream.of(0))
                    .filter(at -> at < bytes.length)
                    .flatMap(at -> bytes[at] == 0 || bytes[at] == 2 ? Stream.of(at + 1, at) : Stream.of(at))
                    .map(at -> afterLength(bytes, at))
                    .filter(start -> start > 0 && start < bytes.length)
                    .findFirst()
                    .orElse(0);
        }

        private static int afterLength(byte[] bytes, int at) {
            long zigzag = 0;
            for (int i = at; i < Math.min(bytes.length, at + MAX_VARINT_BYTES); i++) {
                zigzag |= (bytes[i] & 0x7FL) << (7 * (i - at));
                if (bytes[i] >= 0) {
                    return zigzag == 2L * (bytes.length - i - 1) ? i + 1 : 0;
                }
            }
            return 0;
        }
    }
}
