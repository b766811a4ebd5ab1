package io.outboxcdc.client.outbox;

import java.util.Map;

/**
 * Propagates the current trace to consumers. Called on the appending thread, once for each event that has no {@code
 * traceparent} header.
 */
@FunctionalInterface
public interface TraceContext {

    /** Propagates nothing. */
    TraceContext NONE = Map::of;

    /** Returns the W3C headers {@code traceparent}, {@code tracestate} and {@code baggage}, where present. */
    Map<String, String> headers();

    /** The current context of OpenTelemetry when its API is on the class path, else {@link #NONE}. */
    static TraceContext detect() {
        return ClassPresence.of("io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator")
                ? new OpenTelemetryTraceContext()
                : NONE;
    }
}
