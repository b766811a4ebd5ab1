package io.outboxcdc.client.internal;

import io.outboxcdc.client.outbox.TraceContext;

/**
 * The trace of one attempt to handle a message. It is current from its creation until it is closed. A tracing agent keeps a
 * record's trace current only while a poll's records are iterated, but the inbox runs handlers afterwards, and retries on other
 * threads.
 */
@FunctionalInterface
public interface MessageTrace extends AutoCloseable {

    /** A handler with a tracer of its own. The inbox begins that trace before each call, and ends it after the transaction. */
    interface Source {
        MessageTrace begin(TracedMessage message);

        /** Keeps that tracer from starting traces. */
        default MessageTrace unsampled() {
            return NONE;
        }
    }

    MessageTrace NONE = () -> {};

    boolean OPENTELEMETRY_PRESENT = !TraceContext.detect().equals(TraceContext.NONE);

    /** Enters the message's OpenTelemetry context, with a span if the agent runs. Has no effect without the OpenTelemetry API. */
    static MessageTrace begin(TracedMessage message) {
        return OPENTELEMETRY_PRESENT ? OpenTelemetryTraces.begin(message) : NONE;
    }

    /** Keeps OpenTelemetry from starting a trace for each query of a periodic poll. No handler may run inside it. */
    static MessageTrace unsampled() {
        return OPENTELEMETRY_PRESENT ? OpenTelemetryTraces.unsampled() : NONE;
    }

    /** As {@link #unsampled()}, and also for the tracer of a handler that is a {@link Source}. */
    static MessageTrace unsampled(Object handler) {
        MessageTrace own = handler instanceof Source source ? source.unsampled() : NONE;
        MessageTrace common = unsampled();
        return () -> {
            common.close();
            own.close();
        };
    }

    /** Records that the handler or its transaction has failed. */
    default void fail(Throwable failure) {}

    /** Restores the trace that was current before. The span stays open until {@link #end}. */
    @Override
    void close();

    default void end() {}
}
