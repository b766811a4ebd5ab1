package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.OutboxTable;
import io.outboxcdc.router.internal.smt.decode.SourcePosition;
import io.outboxcdc.router.internal.smt.header.EventHeader;
import io.outboxcdc.router.internal.smt.header.RowHeaders;
import io.outboxcdc.router.internal.smt.json.JsonText;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The dead letter for an invalid row. Its broker accepts it: its topic and time are legal, and
 * what would make it larger than {@code max.record.bytes} or its topic's limit is left out, the payload first. {@link WholeCopyRule}
 * decides whether it may be sent then.
 *
 * @param keySchema the key column's, null without a key
 * @param key       the event's key; null when it has none, may be masked, or is so large that it would not leave room for the rest
 * @param value     the columns that the router reads, as one JSON text
 * @param headers   all headers of the record
 * @param complete  whether the value holds the whole event
 * @param masked    whether it omits what a later transform might have masked
 */
public record DeadLetterRecord(
        String topic,
        @Nullable Schema keySchema,
        @Nullable Object key,
        String value,
        Headers headers,
        @Nullable Long timestamp,
        boolean complete,
        boolean masked) {

    /** Appended to the name of an omitted column, for the member that holds its size. */
    public static final String OMITTED = "_omitted_bytes";

    /** The key and the id may each take a quarter of the size limit. */
    private static final int SHARE = 4;

    /** Omitting a shorter value would not make the dead letter smaller. */
    public static final int ALWAYS_KEPT_BYTES = 64;

    private static final int LONGEST_ID_IN_MESSAGE = 64;

    static DeadLetterRecord of(
            Verdict.DeadLetter letter,
            Masking masking,
            Optional<String> origin,
            Settings settings,
            TopicCatalog catalog,
            long now) {
        RecordLimits limits = RecordLimits.of(settings, settings.deadLetterTopic(), catalog);
        int maxBytes = limits.maxBytes();
        OutboxEvent event = letter.event();
        Object key = event.key();
        Schema keySchema = event.table().key().schema();
        if (key == null || masking.key() || EventRules.isBlank(key) || RecordSize.of(key) > share(maxBytes)) {
            // A compacted topic rejects a record without a key, and would keep only one of those that share a key.
            key = limits.ofTopic().compacted() ? UUID.randomUUID().toString() : null;
            keySchema = key == null ? null : Schema.STRING_SCHEMA;
        }
        BrokerMessages broker = new BrokerMessages(settings.broker());
        Headers headers = broker.letterHeaders(headers(letter, origin, maxBytes));
        long taken = RecordSize.of(headers) + RecordSize.of(key);
        Set<Column> masked = maskedColumns(event, masking);
        Set<Column> omitted = omittedColumns(event, masked, maxBytes - taken);
        String value = render(event, omitted);
        // The trace takes only the room that the row leaves. It comes in the order traceparent, tracestate, baggage.
        Headers trace = RowHeaders.trace(event.headers(), event.spanContext(), settings.spanFormat());
        masking.headers().forEach(trace::remove);
        for (Header header : broker.letterHeaders(trace)) {
            headers.add(header);
            if (RecordSize.of(headers) + RecordSize.of(key) + RecordSize.of(value) > maxBytes) {
                headers.remove(header.key());
                break;
            }
        }
        return new DeadLetterRecord(
                limits.topic(),
                keySchema,
                key,
                value,
                headers,
                RecordTime.safe(event, now, limits.ofTopic()),
                omitted.isEmpty() && !event.table().lacksValue(event.row()),
                !masked.isEmpty());
    }

    public <R extends ConnectRecord<R>> R replace(R change) {
        return change.newRecord(topic, null, keySchema, key, EventHeader.TEXT, value, timestamp, headers);
    }

    private static long share(int maxBytes) {
        return Math.max(maxBytes / SHARE, ALWAYS_KEPT_BYTES);
    }

    /** What is wrong with which row, and how to fix it. */
    public static String message(Verdict.DeadLetter letter) {
        return problem(letter) + " " + letter.reason().remedy;
    }

    /** One sentence that names no value but the id, which is cut when it is long. */
    static String problem(Verdict.DeadLetter letter) {
        String id = String.valueOf(letter.event().id());
        return letter.reason() + ": row "
                + (id.length() > LONGEST_ID_IN_MESSAGE ? id.substring(0, LONGEST_ID_IN_MESSAGE) + "..." : id)
                + (letter.event().isMessage()
                        ? " in a logical message"
                        : " of table " + letter.event().source().tableOrUnknown())
                + letter.column().map(column -> ", column " + column).orElse("") + ": " + letter.why() + ".";
    }

    private static Headers headers(Verdict.DeadLetter letter, Optional<String> origin, int maxBytes) {
        OutboxEvent event = letter.event();
        SourcePosition source = event.source();
        Headers headers = new ConnectHeaders();
        Object id = event.id();
        if (id != null && RecordSize.of(id) <= share(maxBytes)) {
            headers.add(HeaderNames.ID, id, event.headerSchema(event.table().id()));
        }
        headers.addString(HeaderNames.ERROR_REASON, letter.reason().name());
        headers.addString(HeaderNames.ERROR_MESSAGE, message(letter));
        letter.column().ifPresent(column -> headers.addString(HeaderNames.ERROR_COLUMN, column));
        headers.addString(
                HeaderNames.SOURCE_TABLE,
                event.isMessage() ? "" : source.table().map(Object::toString).orElse(""));
        origin.ifPresent(database -> headers.addString(LetterOrigin.HEADER, database));
        source.lsn().ifPresent(lsn -> headers.addString(HeaderNames.SOURCE_LSN, lsn));
        event.binlog().ifPresent(position -> headers.addString(HeaderNames.SOURCE_BINLOG, position.toString()));
        source.transaction().ifPresent(transaction -> headers.addString(HeaderNames.SOURCE_TX, transaction));
        return headers;
    }

    /** The columns of a row that would reveal what a later transform hides. */
    private static Set<Column> maskedColumns(OutboxEvent event, Masking masking) {
        OutboxTable table = event.table();
        Set<String> names = new HashSet<>();
        if (masking.value()) {
            table.used().forEach(column -> names.add(column.name()));
            names.remove(table.key().name());
        }
        if (masking.key()) {
            names.add(table.key().name());
        }
        table.placedHeaders().stream()
                .filter(placed -> masking.headers().contains(placed.name()))
                .forEach(placed -> names.add(placed.column().name()));
        // These columns may be unreadable, so any mention of a dropped header counts.
        Stream.concat(table.headers().stream(), table.spanContext().stream())
                .filter(column -> masking.headers().stream().anyMatch(String.valueOf(column.of(event.row()))::contains))
                .forEach(column -> names.add(column.name()));

        List.of(table.id(), table.aggregateType(), table.eventType().orElse(table.id()))
                .forEach(identifying -> names.remove(identifying.name()));
        return Set.copyOf(table.used().stream()
                .filter(column -> names.contains(column.name()) && column.of(event.row()) != null)
                .toList());
    }

    private static Set<Column> omittedColumns(OutboxEvent event, Set<Column> masked, long maxBytes) {
        ToLongFunction<Column> size = column -> RecordSize.of(column.of(event.row()));
        // A value that exceeds the limit by itself may be huge, so it is never serialized.
        Set<Column> omitted = event.table().used().stream()
                .filter(column -> size.applyAsLong(column) > Math.max(maxBytes, ALWAYS_KEPT_BYTES))
                .collect(Collectors.toCollection(HashSet::new));
        omitted.addAll(masked);
        Comparator<Column> payloadFirst = Comparator.comparing(
                column -> !column.name().equals(event.table().payload().name()));
        List<Column> candidates = event.table().used().stream()
                .filter(column -> !omitted.contains(column) && size.applyAsLong(column) > ALWAYS_KEPT_BYTES)
                .sorted(payloadFirst.thenComparing(
                        Comparator.comparingLong(size).reversed()))
                .toList();
        for (Column column : candidates) {
            if (RecordSize.of(render(event, omitted)) <= maxBytes) {
                break;
            }
            omitted.add(column);
        }
        return omitted;
    }

    private static String render(OutboxEvent event, Set<Column> omitted) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (Column column : event.table().used()) {
            Object value = column.of(event.row());
            if (omitted.contains(column)) {
                members.put(column.name(), null);
                members.put(column.name() + OMITTED, RecordSize.of(value));
            } else {
                members.put(column.name(), value);
            }
        }
        return JsonText.of(members);
    }
}
