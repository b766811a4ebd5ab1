package io.outboxcdc.client.outbox;

/** Serializes a payload as JSON, for example {@code mapper::writeValueAsString} or {@code gson::toJson}. */
@FunctionalInterface
public interface JsonWriter {

    /** Returns the JSON text of an object. */
    String write(Object object) throws Exception;
}
