package io.outboxcdc.router.internal.smt.config;

import org.apache.kafka.common.config.ConfigDef.Importance;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;

/**
 * The single declaration of the router's options. {@code config()}, startup validation, error messages and the
 * reference page derive from it. Options shared with the stock router have its names and defaults.
 */
@SuppressWarnings("ImmutableEnumChecker") // the kinds are immutable; @Immutable would need a dependency
public enum RouterOption {
    TABLES(
            "table.include.list",
            Group.TABLE,
            "Outbox tables",
            OptionKind.text(Check.TABLES),
            HIGH,
            "Regular expressions that select the outbox tables by schema.table, ignoring case. Changes to"
                    + " other tables pass through. By default every captured table is an outbox."),
    EVENT_ID(
            "table.field.event.id",
            Group.TABLE,
            "Event id column",
            OptionKind.column("id"),
            LOW,
            "Column for the id header."),
    EVENT_KEY(
            "table.field.event.key",
            Group.TABLE,
            "Key column",
            OptionKind.column("aggregateid"),
            LOW,
            "Column for the record key. By default aggregateid or, if that is missing, aggregate_id."),
    EVENT_TYPE(
            "table.field.event.type",
            Group.TABLE,
            "Event type column",
            OptionKind.column("type"),
            LOW,
            "Column of the event type, used by event.type.header and cloudevents.headers. By default type or,"
                    + " if that is missing, event_type."),
    PAYLOAD(
            "table.field.event.payload",
            Group.TABLE,
            "Payload column",
            OptionKind.column("payload"),
            LOW,
            "Column for the record value."),
    TIMESTAMP(
            "table.field.event.timestamp",
            Group.TABLE,
            "Timestamp column",
            OptionKind.column(),
            MEDIUM,
            "Column (timestamptz or timestamp) for the record timestamp. The capture time is used by default,"
                    + " and for a value that is NULL, invalid, before 1970, over an hour ahead or outside the topic's"
                    + " limits."),
    HEADERS(
            "table.field.event.headers",
            Group.TABLE,
            "Headers column",
            OptionKind.column(),
            MEDIUM,
            "Column (json, jsonb, text or hstore) with an object whose fields become record headers. Strings"
                    + " are written as text, other values as compact JSON. Null fields are omitted."),
    SCHEMA_VERSION(
            "table.field.event.schema.version",
            Group.TABLE,
            "Schema version column",
            OptionKind.column(),
            LOW,
            "Column (smallint or integer) for the envelope's schema version. Applies only with an envelope"
                    + " placement."),
    PLACEMENTS(
            "table.fields.additional.placement",
            Group.TABLE,
            "Additional columns",
            OptionKind.list(Check.PLACEMENTS),
            HIGH,
            "Additional columns to copy into the record. header adds a record header. envelope makes the"
                    + " value a struct of payload and the column. partition takes the partition from an integer column;"
                    + " for NULL the producer chooses."),
    MISSING_PLACED(
            "table.field.additional.missing",
            Group.TABLE,
            "Missing additional columns",
            OptionKind.text("error", Check.oneOf(Choice.OnMissingColumn.class)),
            MEDIUM,
            "How to handle an additional column that does not exist: error fails the task, ignore omits it."),
    ON_UPDATE(
            "table.op.invalid.behavior",
            Group.TABLE,
            "Updates of the outbox",
            OptionKind.text("warn", Check.oneOf(Choice.OnUpdate.class)),
            MEDIUM,
            "How to handle an UPDATE of an outbox row: warn and error log and drop it, fatal fails the task."),
    EXPAND_JSON(
            "table.expand.json.payload",
            Group.TABLE,
            "Expand the payload",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Whether to parse a json, jsonb or text payload into structured data with a schema. A document"
                    + " that no Connect schema represents exactly becomes a dead letter. A number that INT64 and FLOAT64"
                    + " would round becomes a Decimal, which Kafka's JsonConverter writes as base64 unless"
                    + " value.converter.decimal.format is NUMERIC."),
    NULL_MEMBERS(
            "table.json.payload.null.behavior",
            Group.TABLE,
            "Null fields",
            OptionKind.text(Check.oneOf(Choice.NullMembers.class)),
            LOW,
            "How to expand null fields: ignore omits them, optional_bytes keeps them. Both allow an array of"
                    + " objects with different fields. By default null fields are kept and such an array causes a dead"
                    + " letter."),
    EMPTY_ARRAYS(
            "table.json.payload.empty.array.behavior",
            Group.TABLE,
            "Empty arrays",
            OptionKind.text(Check.oneOf(Choice.EmptyArrays.class)),
            LOW,
            "How to expand empty arrays: ignore omits them, optional_string keeps them as string arrays. By"
                    + " default they are kept."),
    NAME_ADJUSTMENT(
            "field.name.adjustment.mode",
            Group.TABLE,
            "Field names",
            OptionKind.text("none", Check.oneOf(Choice.NameAdjustment.class)),
            LOW,
            "How to adjust field names in expanded payloads: avro replaces characters that Avro forbids with"
                    + " an underscore, avro_unicode with their code. With none, a name that the converter rejects causes"
                    + " a dead letter."),
    ROUTE_BY(
            "route.by.field",
            Group.ROUTER,
            "Aggregate type column",
            OptionKind.column("aggregatetype"),
            HIGH,
            "Text column of the aggregate type, which determines the topic. By default aggregatetype or, if"
                    + " that is missing, aggregate_type."),
    TOPIC_REGEX(
            "route.topic.regex",
            Group.ROUTER,
            "Topic regex",
            OptionKind.text("(?<routedByValue>.*)", Check.REGEX),
            LOW,
            "Regular expression that the whole aggregate type must match. Other rows become dead letters."),
    TOPIC_REPLACEMENT(
            "route.topic.replacement",
            Group.ROUTER,
            "Topic replacement",
            OptionKind.text("outbox.event.${routedByValue}", Check.ANY),
            HIGH,
            "Topic name. It can refer to groups of route.topic.regex, such as ${routedByValue} or $1."),
    ALLOW_LIST(
            "route.topic.allow.list",
            Group.ROUTER,
            "Allowed aggregate types",
            OptionKind.list(Check.NAMES),
            MEDIUM,
            "Allowed aggregate types, case-sensitive. Other rows become dead letters, so a typo creates no"
                    + " topic. By default all types are allowed."),
    MAX_TOPICS(
            "route.topic.max.count",
            Group.ROUTER,
            "Maximum number of event topics",
            OptionKind.number(Check.COUNT),
            MEDIUM,
            "Maximum number of event topics. A row that needs one more becomes a dead letter. With OutboxConnector, all existing"
                    + " topics that match route.topic.replacement count, and a row for an existing topic is always accepted. With the"
                    + " stock connector, only topics used since the task started count. By default OutboxConnector allows 100, or 100 more if it starts with"
                    + " over 100. There is no default if the topic name has no fixed text, or a later transform may change it."),
    TOMBSTONES(
            "route.tombstone.on.empty.payload",
            Group.ROUTER,
            "Tombstones",
            OptionKind.flag(Check.ANY),
            HIGH,
            "Whether a NULL, blank or zero-length payload produces a tombstone. If false, a NULL payload"
                    + " follows on.null.payload, and the others are published unchanged."),
    ON_NULL_PAYLOAD(
            "on.null.payload",
            Group.ROUTER,
            "NULL payloads",
            OptionKind.text("invalid", Check.oneOf(Choice.OnNullPayload.class)),
            MEDIUM,
            "How to handle a NULL payload when route.tombstone.on.empty.payload is false: invalid treats the row as invalid;"
                    + " publish produces the stock router's record. Its value is an envelope without a payload or, if there"
                    + " is no envelope, a null that most converters write as a tombstone."),
    STOCK_COMPATIBLE(
            "stock.compatible",
            Group.ROUTER,
            "Accept the stock router's rows",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Whether to publish the rows that only the stock router accepts, such as those with a blank key, instead of"
                    + " treating them as invalid. It also changes the default of on.null.payload to publish, and that of"
                    + " both table.json.payload options to ignore."),
    EVENT_TYPE_HEADER(
            "event.type.header",
            Group.EVENTS,
            "Event type header",
            OptionKind.text(Check.HEADER),
            MEDIUM,
            "Header for the event type. Omitted by default, and when the event type is NULL."),
    CLOUDEVENTS(
            "cloudevents.headers",
            Group.EVENTS,
            "CloudEvents headers",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Whether to add the headers of CloudEvents 1.0 binary mode: ce_specversion, ce_id, ce_source,"
                    + " ce_type, ce_subject (the key), ce_time, ce_sequence and content-type. The fields dataschema and"
                    + " datacontenttype of the headers column set ce_dataschema and content-type. An invalid CloudEvent"
                    + " becomes a dead letter."),
    CLOUDEVENTS_SOURCE(
            "cloudevents.source",
            Group.EVENTS,
            "CloudEvents source",
            OptionKind.text(Check.URI_REFERENCE),
            LOW,
            "Value of ce_source. By default a slash followed by the connector's topic.prefix."),
    CLOUDEVENTS_CONTENT_TYPE(
            "cloudevents.content.type",
            Group.EVENTS,
            "CloudEvents content type",
            OptionKind.text(Check.MEDIA_TYPE),
            LOW,
            "Value of content-type for rows without datacontenttype. By default the column's type decides; text and MariaDB's JSON have none."),
    MESSAGE_PREFIX(
            "message.prefix",
            Group.EVENTS,
            "Message prefix",
            OptionKind.text(Check.PREFIX),
            MEDIUM,
            "Routes logical decoding messages with this prefix as events; by default messages pass through. A"
                    + " message must be a transactional JSON object with the outbox columns, as outbox_emit writes it,"
                    + " and its payload in payload, payload_text or payload_base64. An invalid message becomes a dead"
                    + " letter, or fails the task if it is too large for one. Any role that can call"
                    + " pg_logical_emit_message can publish: see sql/60_table_free.sql."),
    SNAPSHOT_EVENTS(
            "snapshot.events",
            Group.EVENTS,
            "Snapshot rows",
            OptionKind.text("route", Check.oneOf(Choice.SnapshotEvents.class)),
            MEDIUM,
            "How to handle the rows that a snapshot reads from the outbox: route publishes them, drop skips them. Keep"
                    + " route if the connector has snapshot.mode=initial. Under Debezium's connector class, the snapshot can"
                    + " be the only source of the events that were committed before it, so drop would lose them."),
    ON_INVALID(
            "on.invalid.event",
            Group.SAFETY,
            "Invalid rows",
            OptionKind.text("hold", Check.oneOf(Choice.OnInvalidEvent.class)),
            HIGH,
            "How to handle an invalid row: hold sends it to dead.letter.topic and delays only the later events of its"
                    + " aggregate; dead-letter lets them overtake it; fail fails the task. hold needs the hold tables,"
                    + " and OutboxConnector or the relay. Without them, the default is fail. For a logical message, it"
                    + " is dead-letter."),
    ON_INCOMPLETE(
            "on.incomplete.dead.letter",
            Group.SAFETY,
            "Incomplete dead letters",
            OptionKind.text("fail", Check.oneOf(Choice.OnIncomplete.class)),
            LOW,
            "How to handle a dead letter that omits a value or will expire, if its row cannot be recorded as kept: fail fails the task;"
                    + " send continues, which loses the event unless you keep its row yourself."),
    UNMASKED(
            "dead.letter.unmasked",
            Group.SAFETY,
            "Unmasked dead letters",
            OptionKind.flag(Check.ANY),
            LOW,
            "Whether a dead letter has the whole row even if a later transform may mask a part of its event. By default it then has"
                    + " only the id, the key and the types."),
    MAX_HELD(
            "hold.max.aggregates",
            Group.SAFETY,
            "Maximum number of held aggregates",
            OptionKind.number(100_000, Check.COUNT),
            LOW,
            "With on.invalid.event=hold, how many aggregate ids a task may hold. One more fails the task, and loses nothing."),
    DEAD_LETTER_TOPIC(
            "dead.letter.topic",
            Group.SAFETY,
            "Dead-letter topic",
            OptionKind.text("outbox.dead-letter", Check.TOPIC),
            HIGH,
            "Topic for invalid rows. It must not be an event topic."),
    MAX_BYTES(
            "max.record.bytes",
            Group.SAFETY,
            "Maximum record size",
            OptionKind.number(1_000_000, Check.BYTES),
            MEDIUM,
            "Maximum size of key, value and headers before conversion, plus ten bytes per header. A larger"
                    + " event becomes a dead letter without its payload if its row is kept, and otherwise fails the task. Keep it below the producer's max.request.size"
                    + " and the topic's max.message.bytes."),
    TOPIC_PARTITIONS(
            "topic.partitions",
            Group.SAFETY,
            "Partitions of event topics",
            OptionKind.number(Check.COUNT),
            MEDIUM,
            "Number of partitions of every event topic. A row that names a partition outside this range"
                    + " becomes a dead letter. Set it with a partition placement: a missing partition otherwise stalls"
                    + " delivery, unless OutboxConnector already knows the topic."),
    BROKER(
            "broker",
            Group.SAFETY,
            "Broker",
            OptionKind.text("kafka", Check.oneOf(Choice.Broker.class)),
            LOW,
            "The broker whose header and subject rules apply. Set it in Debezium Server."),
    SPAN_CONTEXT(
            "tracing.span.context.field",
            Group.TRACING,
            "Span context column",
            OptionKind.column("tracingspancontext"),
            LOW,
            "Optional column with the writer's trace context. Its traceparent, tracestate and baggage"
                    + " become headers unless the headers column sets them."),
    SPAN_FORMAT(
            "tracing.span.context.format",
            Group.TRACING,
            "Span context format",
            OptionKind.text("properties", Check.oneOf(Choice.SpanFormat.class)),
            LOW,
            "Format of that column: properties for the text of java.util.Properties, or json for an object."),
    SPAN_NAME(
            "tracing.operation.name",
            Group.TRACING,
            "Span name",
            OptionKind.text("debezium-read", Check.ANY),
            LOW,
            "Ignored; accepted for compatibility with the stock router."),
    SPAN_ONLY_WITH_CONTEXT(
            "tracing.with.context.field.only",
            Group.TRACING,
            "Trace only with context",
            OptionKind.flag(Check.ANY),
            LOW,
            "Ignored; accepted for compatibility with the stock router.");

    public enum Group {
        TABLE("Table"),
        ROUTER("Router"),
        EVENTS("Events"),
        SAFETY("Safety"),
        TRACING("Tracing");

        public final String title;

        Group(String title) {
            this.title = title;
        }
    }

    public final String key;
    public final Group group;
    public final String title;
    public final OptionKind kind;
    public final Importance importance;
    public final String doc;

    RouterOption(String key, Group group, String title, OptionKind kind, Importance importance, String doc) {
        this.key = key;
        this.group = group;
        this.title = title;
        this.kind = kind;
        this.importance = importance;
        this.doc = doc;
    }
}
