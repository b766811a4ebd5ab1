package io.outboxcdc.client.internal;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadLocalRandom;

/** The inbox's use of OpenTelemetry. Loaded only if its optional API is present. */
@SuppressWarnings("MustBeClosedChecker") // The caller closes each result.
final class OpenTelemetryTraces {

    private static final TextMapPropagator W3C =
            TextMapPropagator.composite(W3CTraceContextPropagator.getInstance(), W3CBaggagePropagator.getInstance());

    /** Without the agent, reading the global instance would fix it as a no-op, and the application could no longer set it. */
    private static final boolean AGENT = isAgentPresent();

    private OpenTelemetryTraces() {}

    static MessageTrace begin(TracedMessage message) {
        Context parent = parentOf(message);
        if (!AGENT) {
            Scope scope = parent.makeCurrent();
            return scope::close;
        }
        SpanBuilder builder = GlobalOpenTelemetry.getTracer("io.outboxcdc.inbox")
                .spanBuilder(message.spanName())
                .setSpanKind(SpanKind.CONSUMER)
                .setParent(parent);
        message.attributes().forEach(builder::setAttribute);
        Span span = builder.startSpan();
        return new Recorded(span, parent.with(span).makeCurrent());
    }

    /** The current context stays if the message has no valid trace, or if that trace is already current. */
    private static Context parentOf(TracedMessage message) {
        Context sent = W3C.extract(Context.root(), message, new Headers());
        SpanContext writer = Span.fromContext(sent).getSpanContext();
        boolean current =
                writer.getTraceId().equals(Span.current().getSpanContext().getTraceId());
        return writer.isValid() && !current ? sent : Context.current();
    }

    /** A parent-based sampler, which is the default, records no child of a span that was not sampled. */
    static MessageTrace unsampled() {
        if (Span.current().getSpanContext().isValid()) {
            return MessageTrace.NONE;
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Scope scope = Span.wrap(SpanContext.create(
                        TraceId.fromLongs(random.nextLong(), random.nextLong()),
                        SpanId.fromLong(random.nextLong()),
                        TraceFlags.getDefault(),
                        TraceState.getDefault()))
                .makeCurrent();
        return scope::close;
    }

    /** A running agent has added its jar to the bootstrap class loader. */
    private static boolean isAgentPresent() {
        try {
            Class.forName("io.opentelemetry.javaagent.OpenTelemetryAgent", false, null);
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private record Recorded(Span span, Scope scope) implements MessageTrace {

        /** Omits the exception's message, which can quote a payload. */
        @Override
        public void fail(Throwable failure) {
            span.setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", failure.getClass().getName());
        }

        @Override
        public void close() {
            scope.close();
        }

        @Override
        public void end() {
            span.end();
        }
    }

    private static final class Headers implements TextMapGetter<TracedMessage> {
        @Override
        @SuppressWarnings("deprecation") // Older API versions require it.
        public Iterable<String> keys(TracedMessage message) {
            return W3C.fields();
        }

        @Override
        public @Nullable String get(@Nullable TracedMessage message, String name) {
            return message == null ? null : message.headers().apply(name).orElse(null);
        }
    }
}
