package io.outboxcdc.client.internal;

import io.outboxcdc.client.outbox.TraceContext;

import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a message's OpenTelemetry context current until it is closed. A tracing agent does that only while a poll's records are
 * iterated, but the inbox runs handlers afterwards, and retries on other threads.
 */
@FunctionalInterface
public interface MessageTrace extends AutoCloseable {

    /** Marks a handler that enters the trace itself, inside a scope that outlives the call. Scopes must close in reverse order. */
    interface EnteredByHandler {}

    MessageTrace NONE = () -> {};

    boolean OPENTELEMETRY_PRESENT = !TraceContext.detect().equals(TraceContext.NONE);

    /** Has no effect without the OpenTelemetry API, without a valid {@code traceparent}, or if its trace is already current. */
    static MessageTrace enter(Function<String, Optional<String>> headers) {
        return OPENTELEMETRY_PRESENT ? OpenTelemetryHeaders.enter(headers) : NONE;
    }

    @Override
    void close();
}
