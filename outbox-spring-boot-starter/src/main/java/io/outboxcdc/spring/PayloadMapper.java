package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.JsonWriter;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Type;

/** Converts payloads to and from JSON. Define a bean of this type to use something other than the application's Jackson mapper. */
public interface PayloadMapper extends JsonWriter {

    /** Reads {@code json} as an instance of {@code type}, which may be generic. Returns null for JSON null. */
    @Nullable
    Object read(String json, Type type) throws Exception;
}
