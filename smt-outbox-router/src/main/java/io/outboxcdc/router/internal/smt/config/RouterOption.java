package io.outboxcdc.router.internal.smt.config;

import io.outboxcdc.sql.internal.task.RouterDefaults;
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
            "Regular expressions for the outboxes' schema.table. Other tables pass through. By default every"
                    + " table is an outbox."),
    EVENT_ID(
            "table.field.event.id",
            Group.TABLE,
            "Event id column",
            OptionKind.column(RouterDefaults.ID_COLUMN),
            LOW,
            "Column for the id header."),
    EVENT_KEY(
            "table.field.event.key",
            Group.TABLE,
            "Key column",
            OptionKind.column(RouterDefaults.KEY_COLUMN),
            LOW,
            "Column for the record key; falls back to aggregate_id."),
    EVENT_TYPE(
            "table.field.event.type",
            Group.TABLE,
            "Event type column",
            OptionKind.column(RouterDefaults.EVENT_TYPE_COLUMN),
            LOW,
            "Column of the event type; falls back to event_type."),
    PAYLOAD(
            "table.field.event.payload",
            Group.TABLE,
            "Payload column",
            OptionKind.column(RouterDefaults.PAYLOAD_COLUMN),
            LOW,
            "Column for the record value."),
    TIMESTAMP(
            "table.field.event.timestamp",
            Group.TABLE,
            "Timestamp column",
            OptionKind.column(),
            MEDIUM,
            "Column for the record timestamp. The capture time replaces a value that is missing, before 1970,"
                    + " over an hour ahead or outside the topic's limits."),
    HEADERS(
            "table.field.event.headers",
            Group.TABLE,
            "Headers column",
            OptionKind.column(),
            MEDIUM,
            "Column (JSON, text or hstore) whose non-null fields become headers."),
    SCHEMA_VERSION(
            "table.field.event.schema.version",
            Group.TABLE,
            "Schema version column",
            OptionKind.column(),
            LOW,
            "Integer column for the envelope's schema version."),
    PLACEMENTS(
            "table.fields.additional.placement",
            Group.TABLE,
            "Additional columns",
            OptionKind.list(Check.PLACEMENTS),
            HIGH,
            "Further columns to copy, each as column:placement or column:placement:alias. The placement header"
                    + " adds a header, envelope makes the value a struct of payload and the column, and partition takes the"
                    + " partition from it."),
    MISSING_PLACED(
            "table.field.additional.missing",
            Group.TABLE,
            "Missing additional columns",
            OptionKind.text("error", Check.oneOf(Choice.OnMissingColumn.class)),
            MEDIUM,
            "If an additional column does not exist, error fails the task, and ignore omits it."),
    ON_UPDATE(
            "table.op.invalid.behavior",
            Group.TABLE,
            "Updates of the outbox",
            OptionKind.text("warn", Check.oneOf(Choice.OnUpdate.class)),
            MEDIUM,
            "At an UPDATE, warn and error log and drop it, and fatal fails the task."),
    EXPAND_JSON(
            "table.expand.json.payload",
            Group.TABLE,
            "Expand the payload",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Parses JSON payloads into structured data. A document that no Connect schema represents exactly is"
                    + " invalid. Kafka's JsonConverter writes exact decimals as base64 unless"
                    + " value.converter.decimal.format=NUMERIC."),
    NULL_MEMBERS(
            "table.json.payload.null.behavior",
            Group.TABLE,
            "Null fields",
            OptionKind.text(Check.oneOf(Choice.NullMembers.class)),
            LOW,
            "ignore omits null fields, and optional_bytes keeps them. By default they are kept, but an array of"
                    + " objects with different fields is invalid."),
    EMPTY_ARRAYS(
            "table.json.payload.empty.array.behavior",
            Group.TABLE,
            "Empty arrays",
            OptionKind.text(Check.oneOf(Choice.EmptyArrays.class)),
            LOW,
            "ignore omits empty arrays, and optional_string keeps them, as by default."),
    NAME_ADJUSTMENT(
            "field.name.adjustment.mode",
            Group.TABLE,
            "Field names",
            OptionKind.text("none", Check.oneOf(Choice.NameAdjustment.class)),
            LOW,
            "In expanded field names, avro replaces forbidden characters with an underscore, and avro_unicode"
                    + " with their code."),
    ROUTE_BY(
            "route.by.field",
            Group.ROUTER,
            "Aggregate type column",
            OptionKind.column(RouterDefaults.AGGREGATE_TYPE_COLUMN),
            HIGH,
            "Column of the aggregate type; falls back to aggregate_type."),
    TOPIC_REGEX(
            "route.topic.regex",
            Group.ROUTER,
            "Topic regex",
            OptionKind.text(RouterDefaults.TOPIC_REGEX, Check.REGEX),
            LOW,
            "Expression that the whole aggregate type must match."),
    TOPIC_REPLACEMENT(
            "route.topic.replacement",
            Group.ROUTER,
            "Topic replacement",
            OptionKind.text(RouterDefaults.TOPIC_REPLACEMENT, Check.ANY),
            HIGH,
            "Topic name, which can refer to groups of route.topic.regex."),
    ALLOW_LIST(
            "route.topic.allow.list",
            Group.ROUTER,
            "Allowed aggregate types",
            OptionKind.list(Check.NAMES),
            MEDIUM,
            "Allowed aggregate types, comma-separated and case-sensitive. By default all are allowed."),
    MAX_TOPICS(
            "route.topic.max.count",
            Group.ROUTER,
            "Maximum number of event topics",
            OptionKind.number(Check.COUNT),
            MEDIUM,
            "Maximum number of the connector's own event topics; a row that needs one more is invalid."
                    + " OutboxConnector allows 100 by default. Debezium's class counts only those used since the task started."),
    TOMBSTONES(
            "route.tombstone.on.empty.payload",
            Group.ROUTER,
            "Tombstones",
            OptionKind.flag(Check.ANY),
            HIGH,
            "Publishes a NULL, blank or empty payload as a tombstone."),
    ON_NULL_PAYLOAD(
            "on.null.payload",
            Group.ROUTER,
            "NULL payloads",
            OptionKind.text("invalid", Check.oneOf(Choice.OnNullPayload.class)),
            MEDIUM,
            "publish accepts a NULL payload as the stock router does, which usually produces a tombstone."),
    STOCK_COMPATIBLE(
            "stock.compatible",
            Group.ROUTER,
            "Accept the stock router's rows",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Publishes the rows that only the stock router accepts, and takes its defaults for on.null.payload"
                    + " and both table.json.payload options. It raises the default of max.record.bytes to 1048476."),
    EVENT_TYPE_HEADER(
            "event.type.header",
            Group.EVENTS,
            "Event type header",
            OptionKind.text(Check.HEADER),
            MEDIUM,
            "Header for the event type."),
    CLOUDEVENTS(
            "cloudevents.headers",
            Group.EVENTS,
            "CloudEvents headers",
            OptionKind.flag(Check.ANY),
            MEDIUM,
            "Adds the headers of CloudEvents 1.0 binary mode."),
    CLOUDEVENTS_SOURCE(
            "cloudevents.source",
            Group.EVENTS,
            "CloudEvents source",
            OptionKind.text(Check.URI_REFERENCE),
            LOW,
            "Value of ce_source; by default a slash and topic.prefix."),
    CLOUDEVENTS_CONTENT_TYPE(
            "cloudevents.content.type",
            Group.EVENTS,
            "CloudEvents content type",
            OptionKind.text(Check.MEDIA_TYPE),
            LOW,
            "Value of content-type for rows without the header datacontenttype; by default the column's type"
                    + " decides."),
    MESSAGE_PREFIX(
            "message.prefix",
            Group.EVENTS,
            "Message prefix",
            OptionKind.text(Check.PREFIX),
            MEDIUM,
            "Routes logical messages with this prefix as events. Any role that can call pg_logical_emit_message"
                    + " can then publish."),
    SNAPSHOT_EVENTS(
            "snapshot.events",
            Group.EVENTS,
            "Snapshot rows",
            OptionKind.text("route", Check.oneOf(Choice.SnapshotEvents.class)),
            MEDIUM,
            "drop skips a snapshot's rows, which loses events that only the snapshot has."),
    ON_INVALID(
            "on.invalid.event",
            Group.SAFETY,
            "Invalid rows",
            OptionKind.text("hold", Check.oneOf(Choice.OnInvalidEvent.class)),
            HIGH,
            "For an invalid row, hold writes a dead letter and delays its aggregate's later events; dead-letter"
                    + " lets them overtake it; fail stops the task, and is the default where holds are unavailable."),
    ON_INCOMPLETE(
            "on.incomplete.dead.letter",
            Group.SAFETY,
            "Incomplete dead letters",
            OptionKind.text("fail", Check.oneOf(Choice.OnIncomplete.class)),
            LOW,
            "send writes an incomplete dead letter although its row is not kept, which can lose the event."),
    UNMASKED(
            "dead.letter.unmasked",
            Group.SAFETY,
            "Unmasked dead letters",
            OptionKind.flag(Check.ANY),
            LOW,
            "Keeps all values in a dead letter although a later transform may mask values."),
    MAX_HELD(
            "hold.max.aggregates",
            Group.SAFETY,
            "Maximum number of held aggregates",
            OptionKind.number(100_000, Check.COUNT),
            LOW,
            "Maximum number of held aggregates. One more fails the task."),
    DEAD_LETTER_TOPIC(
            "dead.letter.topic",
            Group.SAFETY,
            "Dead-letter topic",
            OptionKind.text(RouterDefaults.DEAD_LETTER_TOPIC, Check.TOPIC),
            HIGH,
            "Topic for invalid rows. It must not be an event topic."),
    MAX_BYTES(
            "max.record.bytes",
            Group.SAFETY,
            "Maximum record size",
            OptionKind.number(RouterDefaults.MAX_RECORD_BYTES, Check.BYTES),
            MEDIUM,
            "Maximum size of key, value and headers before conversion, plus ten bytes per header."),
    TOPIC_PARTITIONS(
            "topic.partitions",
            Group.SAFETY,
            "Partitions of event topics",
            OptionKind.number(Check.COUNT),
            MEDIUM,
            "Partitions of every event topic. Set it with a partition placement, or a missing partition can stall"
                    + " delivery."),
    BROKER(
            "broker",
            Group.SAFETY,
            "Broker",
            OptionKind.text("kafka", Check.oneOf(Choice.Broker.class)),
            LOW,
            "Whose header and subject rules apply: kafka, rabbitmq or nats."),
    SPAN_CONTEXT(
            "tracing.span.context.field",
            Group.TRACING,
            "Span context column",
            OptionKind.column("tracingspancontext"),
            LOW,
            "Optional column with the writer's trace context."),
    SPAN_FORMAT(
            "tracing.span.context.format",
            Group.TRACING,
            "Span context format",
            OptionKind.text("properties", Check.oneOf(Choice.SpanFormat.class)),
            LOW,
            "Format of the trace context: properties or json."),
    SPAN_NAME(
            "tracing.operation.name",
            Group.TRACING,
            "Span name",
            OptionKind.text("debezium-read", Check.ANY),
            LOW,
            "Accepted for compatibility, and ignored."),
    SPAN_ONLY_WITH_CONTEXT(
            "tracing.with.context.field.only",
            Group.TRACING,
            "Trace only with context",
            OptionKind.flag(Check.ANY),
            LOW,
            "Accepted for compatibility, and ignored.");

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
