package io.outboxcdc.client.outbox;

/** The body of an event. Its kind must match the type of the {@code payload} column. */
public sealed interface Payload {

    /** SQL NULL, published as a tombstone. Requires {@code outbox.allow_null_payload = on}. */
    Payload NONE = new None();

    /**
     * An object that the outbox's {@link JsonWriter} turns into JSON.
     *
     * @param object never null; JSON null is {@code new Text("null")}
     */
    record Value(Object object) implements Payload {}

    /** Serialized text: JSON for a {@code jsonb} or {@code json} column, anything for {@code text}. */
    record Text(String text) implements Payload {}

    /** Bytes for a binary column. The array is not copied, so do not modify it before it is appended. */
    @SuppressWarnings("ArrayRecordComponent") // a value that is handed on, never compared
    record Bytes(byte[] bytes) implements Payload {}

    /** See {@link #NONE}. */
    record None() implements Payload {}
}
