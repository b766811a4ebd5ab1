package io.outboxcdc.client.outbox;

import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TraceContextTest {

    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String SPAN = "00f067aa0ba902b7";
    private static final OutboxEvent EVENT = OutboxEvent.of("order", "42").withPayloadText("{}");

    @Test
    void theCurrentSpanAndBaggageOfOpenTelemetryTravel() {
        SpanContext span = SpanContext.create(
                TRACE,
                SPAN,
                TraceFlags.getSampled(),
                TraceState.builder().put("a", "1").build());
        Context context = Context.root()
                .with(Span.wrap(span))
                .with(Baggage.builder().put("tenant", "acme").build());

        try (Scope scope = context.makeCurrent()) {
            assertThat(headers(TraceContext.detect(), EVENT.withHeader("n", 1)))
                    .isEqualTo(Map.of(
                            "traceparent",
                            "00-" + TRACE + "-" + SPAN + "-01",
                            "tracestate",
                            "a=1",
                            "baggage",
                            "tenant=acme",
                            "n",
                            1));
        }
    }

    @Test
    void withoutASpanThereAreNoHeaders() {
        assertThat(headers(TraceContext.detect(), EVENT)).isEmpty();
    }

    @Test
    void theTraceOfTheEventItselfIsNotMixedWithTheCurrentOne() {
        TraceContext current = () -> Map.of("traceparent", "current", "tracestate", "current=1");

        assertThat(headers(current, EVENT.withHeader("traceparent", "own"))).isEqualTo(Map.of("traceparent", "own"));
    }

    @Test
    void aPropagatedHeaderThatCannotBeStoredIsDroppedAlone() {
        TraceContext current = () -> Map.of(
                "traceparent", "current",
                "nul", "a\0b",
                "truncated", "\ud83d",
                "foreign", "€",
                "a\0b", "x",
                "ID", "x",
                "outbox.error.reason", "x",
                "", "x");

        assertThat(headers(current, EVENT)).isEqualTo(Map.of("traceparent", "current"));
    }

    @Test
    void theApplicationsOwnHeaderIsStillRefused() {
        assertThatThrownBy(() -> headers(TraceContext.NONE, EVENT.withHeader("tenant", "a\0b")))
                .isInstanceOf(InvalidEventException.class);
    }

    @Test
    void nearTheRecordLimitTheLongestPropagatedHeaderGoesFirstAndTheTraceparentLast() {
        TraceContext current =
                () -> Map.of("traceparent", "p".repeat(55), "tracestate", "a=1", "baggage", "b".repeat(200));

        assertThat(headers(current, sized(100))).containsOnlyKeys("traceparent", "tracestate", "baggage");
        assertThat(headers(current, sized(700))).containsOnlyKeys("traceparent", "tracestate");
        assertThat(headers(current, sized(760))).containsOnlyKeys("traceparent");
        assertThat(headers(current, sized(940))).isEmpty();
    }

    private static OutboxEvent sized(int bytes) {
        return EVENT.withPayloadBytes(new byte[bytes]);
    }

    private static Map<String, Object> headers(TraceContext trace, OutboxEvent event) {
        return new EventRows(
                        UUID::randomUUID, new PropagatedHeaders(trace, 1_000), Object::toString, new EventChecks(1_000))
                .of(List.of(event), text -> !text.contains("€"))
                .get(0)
                .headers();
    }
}
