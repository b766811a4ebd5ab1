package io.outboxcdc.client.internal;

import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.function.Function;

/** Reads W3C trace headers. Loaded only if the optional OpenTelemetry API is present. */
final class OpenTelemetryHeaders implements TextMapGetter<Function<String, Optional<String>>> {

    private static final TextMapPropagator W3C =
            TextMapPropagator.composite(W3CTraceContextPropagator.getInstance(), W3CBaggagePropagator.getInstance());

    @SuppressWarnings("MustBeClosedChecker") // The caller closes the result.
    static MessageTrace enter(Function<String, Optional<String>> headers) {
        Context context = W3C.extract(Context.root(), headers, new OpenTelemetryHeaders());
        SpanContext parent = Span.fromContext(context).getSpanContext();
        if (!parent.isValid()
                || parent.getTraceId().equals(Span.current().getSpanContext().getTraceId())) {
            return MessageTrace.NONE;
        }
        Scope scope = context.makeCurrent();
        return scope::close;
    }

    @Override
    @SuppressWarnings("deprecation") // Older API versions require it.
    public Iterable<String> keys(Function<String, Optional<String>> headers) {
        return W3C.fields();
    }

    @Override
    public @Nullable String get(@Nullable Function<String, Optional<String>> headers, String name) {
        return headers == null ? null : headers.apply(name).orElse(null);
    }
}
