package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.OutboxTable;
import io.outboxcdc.router.internal.smt.decode.PayloadEnvelope;
import io.outboxcdc.router.internal.smt.header.EventHeader;
import io.outboxcdc.router.internal.smt.header.HeadersJson;
import io.outboxcdc.router.internal.smt.header.RowHeaders;
import io.outboxcdc.router.internal.smt.json.JsonExpansion;
import io.outboxcdc.router.internal.smt.json.NotExpressibleException;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.Topics;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether a new outbox row becomes an event or a dead letter. Thread-safe. */
final class EventRules {

    /**
     * A record value that the router builds from the payload: expanded JSON, an envelope around the payload, or both.
     *
     * @param besidePayload the estimated bytes that this adds to the payload's own size, for the size limit. They are the envelope's
     *     other columns and the expanded JSON's schema, which JsonConverter writes into every record
     */
    private record StructuredValue(Schema schema, @Nullable Object value, long besidePayload) {}

    private final Settings settings;
    private final Clock clock;
    private final TopicCatalog catalog;
    private final Topics topics;
    private final CloudEvents cloudEvents;
    private final @Nullable JsonExpansion expansion;
    private final Set<String> configuredHeaders;

    EventRules(Settings settings, Clock clock, TopicCatalog catalog) {
        this.catalog = catalog;
        this.settings = settings;
        this.clock = clock;
        this.topics = new Topics(settings.routing(), settings.deadLetterTopic(), catalog);
        this.cloudEvents = new CloudEvents(settings.cloudEventsSource(), settings.cloudEventsContentType());
        this.expansion = settings.expansion()
                .map(options -> JsonExpansion.of(options, settings.columns().payload()))
                .orElse(null);
        this.configuredHeaders = Stream.concat(
                        settings.eventTypeHeader().stream(),
                        settings.columns().placed().stream()
                                .filter(Placement::isHeader)
                                .map(Placement::name))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    Verdict evaluate(OutboxEvent event) {
        OutboxTable table = event.table();
        Optional<Column> undecodable = table.undecodable(event.row());
        if (undecodable.isPresent()) {
            return deadLetter(
                    event,
                    DeadLetterReason.COLUMN_UNDECODABLE,
                    undecodable.get(),
                    undecodable.get().isAbsent()
                            ? "the event was written before the column changed"
                            : "the column's type was dropped");
        }
        Object id = event.id();
        // JetStream deduplicates on the id, so it would drop all but one of the rows without an id at one WAL position.
        boolean needsId = !settings.stockCompatible() || settings.broker() == Choice.Broker.NATS;
        if (needsId && (id == null || isBlank(id))) {
            return deadLetter(event, DeadLetterReason.ID_MISSING, table.id(), "the event id is NULL or blank");
        }
        String type = event.aggregateType();
        if (type == null) {
            return deadLetter(
                    event, DeadLetterReason.TYPE_MISSING, table.aggregateType(), "the aggregate type is NULL");
        }
        Topics.Route route = topics.of(type);
        if (route instanceof Topics.Refused refused) {
            return deadLetter(event, refused.reason(), table.aggregateType(), refused.why());
        }
        Topics.To to = (Topics.To) route;
        RecordLimits limits = RecordLimits.of(settings, to.topic(), catalog);
        Object key = value(event, table.key());
        if (!settings.stockCompatible() && (key == null || isBlank(key))) {
            return deadLetter(event, DeadLetterReason.KEY_MISSING, table.key(), "the key is NULL or blank");
        }
        Object payload = value(event, table.payload());
        boolean tombstone = settings.tombstoneOnEmptyPayload() && isEmpty(payload);
        if (payload == null && !tombstone && settings.onNullPayload() == Choice.OnNullPayload.INVALID) {
            return deadLetter(event, DeadLetterReason.PAYLOAD_MISSING, table.payload(), "the payload is NULL");
        }
        HeadersJson.Result members = HeadersJson.ofColumn(event.headers());
        if (members instanceof HeadersJson.Refused refused) {
            return new Verdict.DeadLetter(
                    event, refused.reason(), table.headers().map(Column::name), refused.why());
        }
        Column partitionColumn = table.partition().orElse(null);
        Number partition = partitionColumn == null ? null : (Number) partitionColumn.of(event.row());
        if (partitionColumn != null && partition != null && !limits.hasPartition(partition.longValue())) {
            return deadLetter(
                    event, DeadLetterReason.PARTITION_INVALID, partitionColumn, "the topic has no such partition");
        }

        List<EventHeader> texts = ((HeadersJson.Members) members).texts();
        CloudEvents.RowMembers cloudEvent = null;
        if (settings.cloudEvents()) {
            cloudEvent = CloudEvents.split(texts);
            texts = cloudEvent.rest();
        }
        Headers headers = headers(event, id);
        RowHeaders rowHeaders =
                RowHeaders.set(headers, texts, event.spanContext(), settings.spanFormat(), configuredHeaders);
        RecordTime time = RecordTime.of(event, clock, limits.ofTopic());
        Schema valueSchema = tombstone ? null : table.payload().schema();
        Object value = tombstone ? null : payload;
        long besidePayload = 0;
        if (!tombstone && (expansion != null || table.envelope().isPresent())) {
            try {
                StructuredValue structured = structured(event, value, type);
                valueSchema = structured.schema();
                value = structured.value();
                besidePayload = structured.besidePayload();
            } catch (NotExpressibleException e) {
                return deadLetter(event, DeadLetterReason.NOT_EXPRESSIBLE, table.payload(), e.why);
            }
        }
        Optional<Verdict> refused = cloudEvent == null
                ? Optional.empty()
                : addAttributes(headers, event, cloudEvent, time, value == null ? null : valueSchema);
        if (refused.isEmpty()) {
            refused = limits.exceededBy(key, tombstone ? null : payload, besidePayload, headers)
                    .map(why ->
                            new Verdict.DeadLetter(event, DeadLetterReason.RECORD_TOO_LARGE, Optional.empty(), why));
        }
        if (refused.isPresent()) {
            return refused.get();
        }
        if (!to.inUse() && topics.use(type) instanceof Topics.Refused taken) {
            return deadLetter(event, taken.reason(), table.aggregateType(), taken.why());
        }
        return new Verdict.Publish(
                event,
                to.topic(),
                partition == null ? null : (Integer) partition.intValue(),
                table.key().schema(),
                key,
                valueSchema,
                value,
                time.millis(),
                headers,
                time.replaced(),
                ((HeadersJson.Members) members).dropped()
                        + rowHeaders.dropped()
                        + (cloudEvent == null ? 0 : cloudEvent.dropped()),
                rowHeaders.invalidTrace());
    }

    private @Nullable Object value(OutboxEvent event, Column column) {
        return orDefault(column.of(event.row()), column.schema());
    }

    /** The stock router reads NULL as the column's default, except for the aggregate type, time and partition. */
    private @Nullable Object orDefault(@Nullable Object value, Schema schema) {
        return value == null && settings.stockCompatible() ? schema.defaultValue() : value;
    }

    /** Expands a text payload if the options ask for it, then wraps it in the table's envelope, if there is one. */
    private StructuredValue structured(OutboxEvent event, @Nullable Object payload, String type)
            throws NotExpressibleException {
        StructuredValue inner = new StructuredValue(event.table().payload().schema(), payload, 0);
        if (expansion != null && payload instanceof String text) {
            try {
                JsonExpansion.Expanded expanded = expansion.expand(text);
                inner = new StructuredValue(expanded.schema(), expanded.value(), expanded.schemaBytes());
            } catch (NotExpressibleException e) {
                // The stock router publishes a payload that it cannot expand as text.
                if (!settings.stockCompatible()) {
                    throw e;
                }
            }
        }
        PayloadEnvelope envelope = event.table().envelope().orElse(null);
        if (envelope == null) {
            return inner;
        }
        Struct wrapped = envelope.wrap(inner.schema, inner.value, column -> value(event, column), event.row(), type);
        return new StructuredValue(
                wrapped.schema(), wrapped, inner.besidePayload + PayloadEnvelope.sizeBesidePayload(wrapped));
    }

    private Optional<Verdict> addAttributes(
            Headers headers,
            OutboxEvent event,
            CloudEvents.RowMembers members,
            RecordTime time,
            @Nullable Schema valueSchema) {
        CloudEvents.Result attributes = cloudEvents.of(event, members, time, valueSchema);
        if (attributes instanceof CloudEvents.Refused refused) {
            return Optional.of(new Verdict.DeadLetter(
                    event, DeadLetterReason.CLOUDEVENT_INVALID, refused.column(), refused.why()));
        }
        for (EventHeader attribute : ((CloudEvents.Attributes) attributes).headers()) {
            headers.addString(attribute.name(), attribute.text());
        }
        return Optional.empty();
    }

    /** The headers that the options add. Their names are unique, because validation rejects duplicates. */
    private Headers headers(OutboxEvent event, @Nullable Object id) {
        OutboxTable table = event.table();
        Schema idSchema = event.headerSchema(table.id());
        Headers headers = new ConnectHeaders().add(HeaderNames.ID, orDefault(id, idSchema), idSchema);
        for (OutboxTable.PlacedColumn placed : table.placedHeaders()) {
            Schema schema = event.headerSchema(placed.column());
            headers.add(placed.name(), orDefault(event.headerValue(placed.column()), schema), schema);
        }
        String typeHeader = settings.eventTypeHeader().orElse(null);
        Column typeColumn = table.eventType().orElse(null);
        Object type = typeHeader == null || typeColumn == null ? null : typeColumn.of(event.row());
        if (typeHeader != null && typeColumn != null && type != null) {
            headers.add(typeHeader, type, typeColumn.schema());
        }
        return headers;
    }

    static boolean isBlank(Object value) {
        return value instanceof String text ? text.isBlank() : hasNoBytes(value);
    }

    /** Follows the stock router's definition of empty, and also includes zero-length bytes. */
    private static boolean isEmpty(@Nullable Object payload) {
        return payload == null
                || (payload instanceof String text
                        ? text.chars().allMatch(character -> character <= ' ')
                        : hasNoBytes(payload));
    }

    private static boolean hasNoBytes(Object value) {
        return (value instanceof byte[] bytes && bytes.length == 0)
                || (value instanceof ByteBuffer buffer && !buffer.hasRemaining());
    }

    private static Verdict deadLetter(OutboxEvent event, DeadLetterReason reason, Column column, String why) {
        return new Verdict.DeadLetter(event, reason, Optional.of(column.name()), why);
    }
}
