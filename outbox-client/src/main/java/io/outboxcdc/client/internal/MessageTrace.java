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

    /**
     * Marks a handler that calls {@link MessageTrace#enter} itself, so the inbox must not. The handler keeps its own tracing
     * scope open until the transaction ends, so a scope that the inbox opened around the call would close out of order.
     */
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
