package io.outboxcdc.pipeline.model;

/** The converters whose output the tools can predict. */
public enum ConverterKind {
    OUTBOX,
    STRING,
    BYTES,
    JSON,
    /** Not set in the connector, so the worker's converter applies. */
    WORKER_DEFAULT,
    OTHER;

    /** Connect accepts the class name, its simple name, and that without the {@code Converter} suffix. */
    static ConverterKind of(String simpleName) {
        return switch (simpleName) {
            case "" -> WORKER_DEFAULT;
            case "OutboxConverter", "Outbox" -> OUTBOX;
            case "StringConverter", "String" -> STRING;
            case "ByteArrayConverter", "ByteArray" -> BYTES;
            case "JsonConverter", "Json" -> JSON;
            default -> OTHER;
        };
    }
}
