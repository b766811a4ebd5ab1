package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.smt.json.JsonText;
import io.outboxcdc.router.internal.smt.model.BinaryText;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.StringConverter;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Applies the converters in Connect's order: headers first, because key and value converters read and add headers. */
record Encoder(Converters converters, Attempts attempts) {

    static final String VALUE = "value.converter";
    private static final String KEY = "key.converter";

    Encoded strict(SourceRecord record) throws RejectedException {
        RecordHeaders headers = new RecordHeaders();
        for (Header header : record.headers()) {
            headers.add(header.key(), header(record, header));
        }
        return new Encoded(record, part(KEY, record, headers), part(VALUE, record, headers), headers);
    }

    /** Writes as plain text each part that its converter rejects or discards. */
    Encoded lenient(SourceRecord record) {
        RecordHeaders headers = new RecordHeaders();
        for (Header header : record.headers()) {
            headers.add(header.key(), orPlain(() -> header(record, header), header.value()));
        }
        byte[] key = orPlain(() -> part(KEY, record, headers), record.key());
        return new Encoded(record, key, orPlain(() -> part(VALUE, record, headers), record.value()), headers);
    }

    static Encoded plain(SourceRecord record) {
        RecordHeaders headers = new RecordHeaders();
        record.headers().forEach(header -> headers.add(header.key(), bytes(header.value())));
        return new Encoded(record, bytes(record.key()), bytes(record.value()), headers);
    }

    private byte @Nullable [] header(SourceRecord record, Header header) throws RejectedException {
        Object value =
                converters.header() instanceof StringConverter ? BinaryText.ofHeader(header.value()) : header.value();
        return convert(
                "header.converter",
                converters.header(),
                () -> converters.header().fromConnectHeader(record.topic(), header.key(), header.schema(), value));
    }

    private byte @Nullable [] part(String step, SourceRecord record, RecordHeaders headers) throws RejectedException {
        boolean key = step.equals(KEY);
        Converter converter = key ? converters.key() : converters.value();
        var before = headers.toArray();
        return convert(step, converter, () -> {
            try {
                return converter.fromConnectData(
                        record.topic(),
                        headers,
                        key ? record.keySchema() : record.valueSchema(),
                        key ? record.key() : record.value());
            } catch (RuntimeException e) {
                // Restore the headers, or a schema id from the failed attempt would mislabel the next one.
                Stream.of(headers.toArray()).forEach(header -> headers.remove(header.key()));
                Stream.of(before).forEach(headers::add);
                throw e;
            }
        });
    }

    private byte @Nullable [] convert(String step, Object converter, Supplier<byte @Nullable []> action)
            throws RejectedException {
        return attempts.call(step, DeadLetterReason.CONVERSION_FAILED, () -> {
            Thread thread = Thread.currentThread();
            ClassLoader saved = thread.getContextClassLoader();
            thread.setContextClassLoader(converter.getClass().getClassLoader());
            try {
                return action.get();
            } finally {
                thread.setContextClassLoader(saved);
            }
        });
    }

    private static byte @Nullable [] orPlain(Conversion conversion, @Nullable Object data) {
        try {
            byte[] converted = conversion.run();
            return converted != null ? converted : bytes(data);
        } catch (RejectedException e) {
            return bytes(data);
        }
    }

    private static byte @Nullable [] bytes(@Nullable Object data) {
        if (data == null || data instanceof byte[]) {
            return (byte[]) data;
        }
        if (data instanceof ByteBuffer buffer) {
            return Utils.toArray(buffer.duplicate());
        }
        return (data instanceof String text ? text : JsonText.of(data)).getBytes(UTF_8);
    }

    private interface Conversion {
        byte @Nullable [] run() throws RejectedException;
    }
}
