package io.outboxcdc.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.assertj.core.api.Assertions.assertThat;

/** The listener's span and timer with Micrometer Tracing and its OpenTelemetry bridge. */
class MicrometerTracingIT extends TracedListeners {

    @Import({Listener.class, PublisherContract.Phases.class})
    static class Spans implements SpanProcessor {
        final List<SpanData> ended = new CopyOnWriteArrayList<>();

        @Override
        public void onStart(Context parent, ReadWriteSpan span) {}

        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            ended.add(span.toSpanData());
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }

    @Test
    void theSpanCoversTheCommitAndShowsItsFailure() {
        assertTraced("outbox.inbox.workers=0");
    }

    @Test
    @Tag("full")
    void soDoesThatOfAWorker() {
        assertTraced("outbox.inbox.workers=2");
    }

    private void assertTraced(String workers) {
        createTables();
        start(Spans.class, properties(workers, OptionalLibraries.WITH_OPENTELEMETRY));

        String plain = sendTraced("plain");
        String retried = sendTraced("retried");
        String deferred = sendTraced("deferred");

        assertEventsContinue("plain", plain);
        assertEventsContinue("retried", retried);
        assertStatuses(plain, StatusCode.UNSET);
        assertStatuses(retried, StatusCode.ERROR, StatusCode.UNSET);
        assertStatuses(deferred, StatusCode.ERROR, StatusCode.ERROR);
        SpanData span = spansOf(plain).get(0);
        Map<String, Object> attributes = new HashMap<>();
        span.getAttributes().forEach((key, value) -> attributes.put(key.getKey(), value));
        assertThat(span.getName()).isEqualTo(topic + " process");
        assertThat(span.getKind()).isEqualTo(SpanKind.CONSUMER);
        assertThat(span.getParentSpanId()).isEqualTo(WRITER_SPAN);
        assertThat(attributes)
                .containsAllEntriesOf(messagingAttributes("plain"))
                .containsAllEntriesOf(Map.of("consumer", topic, "topic", topic));
        eventually(() -> assertThat(attemptsByError())
                .isEqualTo(Map.of("none", 2L, "IllegalStateException", 1L, "SQLException", 2L)));
    }

    private void assertStatuses(String trace, StatusCode... statuses) {
        eventually(() -> assertThat(spansOf(trace))
                .extracting(span -> span.getStatus().getStatusCode())
                .containsExactly(statuses));
    }

    private List<SpanData> spansOf(String trace) {
        return context.getBean(Spans.class).ended.stream()
                .filter(span -> span.getTraceId().equals(trace))
                .toList();
    }

    private Map<String, Long> attemptsByError() {
        Map<String, Long> attempts = new HashMap<>();
        for (Timer timer :
                context.getBean(MeterRegistry.class).get("outbox.inbox.process").timers()) {
            assertThat(timer.getId().getTags()).extracting("key").containsExactly("consumer", "error", "topic");
            attempts.put(timer.getId().getTag("error"), timer.count());
        }
        return attempts;
    }
}
