package io.outboxcdc.client.outbox;

import com.fasterxml.uuid.Generators;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;

import java.util.UUID;
import java.util.function.Supplier;

/** Builds an {@link Outbox}. Not thread-safe. */
public final class OutboxBuilder {

    /** The router's {@code max.record.bytes}. */
    private static final int MAX_RECORD_BYTES = 1_000_000;

    private static final JsonWriter NO_JSON = object -> {
        throw new IllegalStateException(
                "Cannot serialize a payload of type " + object.getClass().getName()
                        + ": Jackson is not on the class path. Set a JSON writer with"
                        + " Outbox.builder().json(...), or use withPayloadText.");
    };

    private String table = "public.outbox";
    private @Nullable Supplier<UUID> ids;
    private @Nullable TraceContext trace;
    private @Nullable JsonWriter json;
    private int maxRecordBytes = MAX_RECORD_BYTES;

    OutboxBuilder() {}

    /**
     * The table as SQL spells it, such as {@code billing."Outbox"}; the default is {@code public.outbox}. A name without a
     * schema is resolved by the connection's {@code search_path}.
     *
     * @throws IllegalArgumentException when it is not a table name
     */
    public OutboxBuilder table(String name) {
        table = TableName.toSql(name);
        return this;
    }

    /** The table; the default is {@code public.outbox}. */
    public OutboxBuilder table(TableName name) {
        table = name.sql();
        return this;
    }

    /** Generates ids for events that have none; the default is UUIDv7, increasing within a process. */
    public OutboxBuilder ids(Supplier<UUID> generator) {
        ids = generator;
        return this;
    }

    /** The source of trace headers; the default is {@link TraceContext#detect()}. */
    public OutboxBuilder traceContext(TraceContext context) {
        trace = context;
        return this;
    }

    /** Serializes payload objects; the default is Jackson, if it is on the class path. */
    public OutboxBuilder json(JsonWriter writer) {
        json = writer;
        return this;
    }

    /**
     * The maximum size of key, value and headers; the default is 1,000,000 bytes. Match the router's {@code
     * max.record.bytes}. The check is an estimate, because {@code jsonb} normalizes numbers and escapes.
     *
     * @throws IllegalArgumentException if it is not positive
     */
    public OutboxBuilder maxRecordBytes(int bytes) {
        if (bytes <= 0) {
            throw new IllegalArgumentException("maxRecordBytes is " + bytes + "; it must be positive.");
        }
        maxRecordBytes = bytes;
        return this;
    }

    /** Builds the writer. */
    public Outbox build() {
        EventRows rows = new EventRows(
                ids == null ? Generators.timeBasedEpochGenerator()::generate : ids,
                new PropagatedHeaders(trace == null ? TraceContext.detect() : trace, maxRecordBytes),
                json == null ? defaultJson() : json,
                new EventChecks(maxRecordBytes));
        return new Outbox(table, rows, false, new RowWriter(table));
    }

    private static JsonWriter defaultJson() {
        // Jackson 2 first: adding Jackson 3 to an application must not change its payloads.
        if (JacksonJson.isPresent()) {
            return new JacksonJson();
        }
        return ClassPresence.of("tools.jackson.databind.json.JsonMapper") ? new Jackson3Json() : NO_JSON;
    }
}
