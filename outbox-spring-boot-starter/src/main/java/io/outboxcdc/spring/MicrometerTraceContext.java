package io.outboxcdc.spring;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.outboxcdc.client.outbox.TraceContext;
import io.outboxcdc.client.outbox.internal.StorableText;

import java.util.LinkedHashMap;
import java.util.Map;

/** The current span of Micrometer Tracing, in the application's propagation format. */
final class MicrometerTraceContext implements TraceContext {

    private final Tracer tracer;
    private final Propagator propagator;
    private final TraceContext fallback = TraceContext.detect();

    MicrometerTraceContext(Tracer tracer, Propagator propagator) {
        this.tracer = tracer;
        this.propagator = propagator;
    }

    @Override
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        Span span = tracer.currentSpan();
        if (span != null) {
            propagator.inject(span.context(), headers, (carrier, name, value) -> {
                // A remote baggage field holds whatever a caller sent, and applications store these headers themselves
                // too.
                if (value != null && StorableText.problem(value).isEmpty()) {
                    headers.put(name, value);
                }
            });
        }
        // The OpenTelemetry agent may be tracing where Micrometer is not.
        return headers.isEmpty() ? fallback.headers() : headers;
    }
}
