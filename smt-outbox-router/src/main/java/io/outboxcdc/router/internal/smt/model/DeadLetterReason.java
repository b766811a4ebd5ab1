package io.outboxcdc.router.internal.smt.model;

/**
 * The codes in the {@code outbox.error.reason} header. Consumers rely on the names, so never rename one. The reference
 * page is generated from this enum.
 */
public enum DeadLetterReason {
    ID_MISSING(
            "The id is NULL or blank, so consumers could not deduplicate.",
            "Make the column NOT NULL and insert the event with an id."),
    TYPE_MISSING("The aggregate type is NULL or blank.", "Fix the writer and insert the event with an aggregate type."),
    TYPE_NOT_ALLOWED(
            "The aggregate type is not in route.topic.allow.list.",
            "Fix the writer, or add the type to the list and redrive."),
    TYPE_NOT_MATCHED(
            "The aggregate type does not match route.topic.regex.",
            "Fix the writer, or change the expression and redrive."),
    TOPIC_ILLEGAL(
            "The topic name is invalid, or the aggregate type is '.' or '..'.",
            "Use ASCII letters, digits, '.', '_' and '-', and at most 249 characters for the topic."),
    TOPIC_RESERVED("The event's topic is the dead-letter topic.", "Change dead.letter.topic or the aggregate type."),
    TOPIC_COLLIDES(
            "The topic name differs from another only by '.' and '_', so Kafka cannot create it.",
            "Use one spelling. With the stock connector, set route.topic.allow.list to catch this across"
                    + " restarts."),
    TOO_MANY_TOPICS(
            "The row needs a new topic, and route.topic.max.count is reached.",
            "Fix the writer, create the topic yourself or raise the limit, then redrive."),
    KEY_MISSING(
            "The key is NULL or blank, so the event could not be ordered.",
            "Fix the writer and insert the event with an aggregate id. To publish such rows, set stock.compatible=true."),
    PAYLOAD_MISSING(
            "The payload is NULL and tombstones are disabled.",
            "Set the payload in the INSERT (updates are ignored). To publish such rows, set on.null.payload=publish."),
    COLUMN_UNDECODABLE(
            "A column's enum or domain was dropped before the connector read the row, the row predates a required or renamed column, or the publication omitted one.",
            "Redrive from the outbox table. Let the connector catch up before you drop a type."),
    NOT_EXPRESSIBLE(
            "The payload cannot be expanded: it is invalid JSON, or no Connect schema represents it exactly.",
            "Fix the writer, or disable table.expand.json.payload."),
    HEADERS_NOT_JSON("The headers column is not valid JSON.", "Fix the writer, or use a jsonb column."),
    HEADERS_NOT_OBJECT(
            "The headers column is neither a JSON object nor null.", "Write an object such as {\"tenant\":\"a\"}."),
    HEADERS_UNSUPPORTED(
            "RabbitMQ or NATS cannot carry the headers.",
            "Keep them within 48,000 bytes. Use names of up to 255 bytes for RabbitMQ, and of printable ASCII without"
                    + " spaces or colons for NATS."),
    PARTITION_INVALID(
            "The partition is negative, not below topic.partitions, or missing from the topic.",
            "Write an existing partition or NULL. After adding partitions, raise topic.partitions."),
    CLOUDEVENT_INVALID(
            "The row is not a valid CloudEvent: for example, its event type is missing or its dataschema is"
                    + " invalid.",
            "Fix the writer, or set table.field.event.type to a column that always has a value."),
    RECORD_TOO_LARGE(
            "The uncompressed record exceeds max.record.bytes or the topic's max.message.bytes.",
            "Send a reference to the content, or raise the router, producer and topic limits and redrive from"
                    + " the outbox table."),
    MESSAGE_INVALID(
            "The logical message is not a JSON object with the outbox columns.",
            "Use outbox_emit, and another prefix for other messages. The dead letter's content field holds"
                    + " the message."),
    MESSAGE_NOT_TRANSACTIONAL(
            "The logical message is not transactional, so it would survive a rollback.",
            "Use outbox_emit, or pass true to pg_logical_emit_message."),
    TRANSFORM_FAILED(
            "A transform after the router rejected the event.", "Fix the writer or the transform, then redrive."),
    CONVERSION_FAILED(
            "The key, value or header converter rejected the event.",
            "Fix the writer or the converter's settings, then redrive."),
    SCHEMA_REJECTED(
            "The schema registry refused the event's schema or does not have it.",
            "Fix the writer, register the schema or relax the compatibility rule, then redrive."),
    UNEXPECTED_ERROR(
            "The router failed on this row because of a bug.",
            "Report the outbox.error.message header, and redrive after upgrading.");

    public final String meaning;
    public final String remedy;

    DeadLetterReason(String meaning, String remedy) {
        this.meaning = meaning;
        this.remedy = remedy;
    }
}
