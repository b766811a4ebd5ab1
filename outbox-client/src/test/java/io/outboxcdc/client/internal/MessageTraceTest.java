package io.outboxcdc.client.internal;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.outboxcdc.client.outbox.TraceContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

@SuppressWarnings("try") // The scopes are only closed.
class MessageTraceTest {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-";
    private static final Map<String, String> HEADERS =
            Map.of("traceparent", TRACE + "00f067aa0ba902b7-01", "tracestate", "a=1", "baggage", "tenant=acme");

    @Test
    void eventsAppendedInTheScopeContinueTheTraceAndLaterOnesDoNot() {
        try (MessageTrace ignored = enter(HEADERS)) {
            assertThat(TraceContext.detect().headers()).isEqualTo(HEADERS);
        }
        assertThat(TraceContext.detect().headers()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "invalid", TRACE + "1111111111111111-01"})
    void theCurrentSpanStaysUnlessTheMessageHasAnotherTrace(String parent) {
        try (MessageTrace outer = enter(HEADERS);
                MessageTrace inner = enter(Map.of("traceparent", parent))) {
            assertThat(TraceContext.detect().headers()).isEqualTo(HEADERS);
        }
    }

    @Test
    void withoutTheAgentTheApplicationCanStillSetTheGlobalInstance() {
        enter(HEADERS).close();

        assertThat(GlobalOpenTelemetry.isSet()).isFalse();
    }

    @Test
    void aPollIsUnsampledUnlessItRunsInATrace() {
        try (MessageTrace poll = MessageTrace.unsampled()) {
            assertThat(TraceContext.detect().headers().get("traceparent")).endsWith("-00");
        }
        try (MessageTrace outer = enter(HEADERS);
                MessageTrace poll = MessageTrace.unsampled()) {
            assertThat(TraceContext.detect().headers()).isEqualTo(HEADERS);
        }
    }

    private static MessageTrace enter(Map<String, String> headers) {
        return MessageTrace.begin(new TracedMessage("1", "orders", 0, name -> Optional.ofNullable(headers.get(name))));
    }
}
