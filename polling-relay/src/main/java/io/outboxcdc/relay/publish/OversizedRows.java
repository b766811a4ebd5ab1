package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.header.RowHeaders;
import io.outboxcdc.router.internal.smt.json.JsonText;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.route.DeadLetterRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Dead letters, in the router's format, for rows that the router never sees because they are too large to fetch. */
record OversizedRows(String table, List<OutboxColumn> columns, Settings router, String keyColumn) {

    /** Values up to this size are fetched, so that the router decides about everything near its limit. */
    private static final long MIN_FETCH_LIMIT = 4L * 1024 * 1024;

    long fetchLimit() {
        return Math.max(MIN_FETCH_LIMIT, 2L * router.maxRecordBytes());
    }

    ProducerRecord<byte[], byte[]> deadLetter(EventRow row, Instant now) {
        DeadLetterReason reason = DeadLetterReason.RECORD_TOO_LARGE;
        Map.Entry<String, Long> largest = Collections.max(row.unfetched().entrySet(), Map.Entry.comparingByValue());
        String message = reason + ": row " + row.id() + " of table " + table + ", column " + largest.getKey()
                + ": the value has " + largest.getValue() + " bytes and max.record.bytes is " + router.maxRecordBytes()
                + ". "
                + reason.remedy;
        if (router.onInvalidEvent() == Choice.OnInvalidEvent.FAIL) {
            throw new DataException(message);
        }
        Map<String, @Nullable Object> members = members(row);
        Object key = members.get(keyColumn);
        ProducerRecord<byte[], byte[]> letter = new ProducerRecord<>(
                router.deadLetterTopic(),
                null,
                now.toEpochMilli(),
                key == null ? null : bytes(key),
                bytes(JsonText.of(members)));
        letter.headers()
                .add(HeaderNames.ID, bytes(row.id()))
                .add(HeaderNames.ERROR_REASON, bytes(reason))
                .add(HeaderNames.ERROR_MESSAGE, bytes(message))
                .add(HeaderNames.SOURCE_TABLE, bytes(table.toString()))
                .add(HeaderNames.ERROR_COLUMN, bytes(largest.getKey()));
        // The trace is part of a column that fitted, and the columns take at most half of the limit.
        RowHeaders.trace(
                        router.columns().headers().map(members::get).orElse(null),
                        members.get(router.columns().spanContext()) instanceof String text ? text : null,
                        router.spanFormat())
                .forEach(header -> letter.headers().add(header.key(), bytes(header.value())));
        return letter;
    }

    private Map<String, @Nullable Object> members(EventRow row) {
        long bytesPerColumn =
                Math.max(DeadLetterRecord.ALWAYS_KEPT_BYTES, router.maxRecordBytes() / 2 / columns.size());
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            String name = columns.get(i).name();
            Object value = row.values().get(i);
            long size = value == null ? row.unfetched().getOrDefault(name, 0L) : bytes(value).length;
            boolean fits = size <= bytesPerColumn && bytes(JsonText.of(value)).length <= bytesPerColumn;
            members.put(name, fits ? value : null);
            if (!fits) {
                members.put(name + DeadLetterRecord.OMITTED, size);
            }
        }
        return members;
    }

    private static byte[] bytes(Object value) {
        return value instanceof byte[] binary ? binary : value.toString().getBytes(UTF_8);
    }
}
