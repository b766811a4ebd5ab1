package io.outboxcdc.boot;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.handler.TracingObservationHandler.TracingContext;
import io.outboxcdc.boot.PublisherContract.AfterCompletion;
import io.outboxcdc.boot.PublisherContract.BeforeCommit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.IllegalTransactionStateException;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** With a traced data source, a message's scope opens inside that of its connection, and must close first. */
class ObservedConnectionsIT extends ListenerFixture {

    private static final int MESSAGES = 12;
    private static final String WITH_JPA = "spring.autoconfigure.exclude=";
    private static final String WORKERS = "outbox.inbox.workers=2";

    /** Messages 1 to 3 fail once: in the handler, and before the commit with and without a rollback by Spring. */
    @Import({ObservedConnections.class, Connections.class, PublisherContract.Phases.class})
    static class Listener extends Recording {
        final List<Long> depths = new CopyOnWriteArrayList<>();
        private final Set<String> seen = ConcurrentHashMap.newKeySet();

        @Autowired
        ObservationRegistry observations;

        @Autowired
        ApplicationEventPublisher application;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String number) {
            depths.add(depth());
            effect(number);
            switch (seen.add(number) ? number : "retry") {
                case "1" -> throw new IllegalStateException("in the handler");
                case "2" -> failBeforeCommit(new IllegalStateException("rolled back by Spring"));
                case "3" -> failBeforeCommit(new IllegalTransactionStateException("not rolled back by Spring"));
                default -> application.publishEvent(new AfterCompletion(() -> depths.add(depth())));
            }
        }

        private void failBeforeCommit(RuntimeException failure) {
            application.publishEvent(new BeforeCommit(() -> {
                throw failure;
            }));
        }

        private long depth() {
            return Stream.<ObservationView>iterate(
                            observations.getCurrentObservation(),
                            each -> each != null,
                            each -> each.getContextView().getParentObservation())
                    .map(each -> each.getContextView().getName())
                    .filter(name -> ObservedConnections.NAME.equals(name) || "outbox.inbox.process".equals(name))
                    .count();
        }
    }

    /** Collects the span of each returned connection. */
    static class Connections implements ObservationHandler<Observation.Context> {
        final List<TraceContext> spans = new CopyOnWriteArrayList<>();
        final Set<String> threads = ConcurrentHashMap.newKeySet();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return ObservedConnections.NAME.equals(context.getName());
        }

        @Override
        public void onStop(Observation.Context context) {
            TracingContext tracing = context.get(TracingContext.class);
            if (tracing != null) {
                spans.add(tracing.getSpan().context());
                threads.add(Thread.currentThread().getName());
            }
        }
    }

    @Test
    void workersLeaveNoScopeOpenAndIdlePollsStartNoTrace() {
        assertNothingLeaks(WORKERS);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"outbox.inbox.workers=0", WITH_JPA, OptionalLibraries.WITH_OPENTELEMETRY})
    void neitherDoOtherApplications(String property) {
        assertNothingLeaks(property);
    }

    @Test
    @Tag("full")
    void observationsDoNotNestIfHibernateReturnsTheConnectionDuringTheCommit() {
        assertThat(
                        depthsWith(
                                WORKERS,
                                WITH_JPA,
                                "spring.jpa.properties.hibernate.connection.handling_mode=DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION"))
                .allMatch(depth -> depth <= 2);
    }

    private void assertNothingLeaks(String property) {
        // The connection and the message, which is still current in the callbacks after the transaction.
        assertThat(depthsWith(property)).containsOnly(2L);

        List<TraceContext> spans = context.getBean(Connections.class).spans;
        // Lets the last message's connection return.
        eventually(() -> assertThat(count("handled")).isEqualTo(MESSAGES));
        assertThat(spans).filteredOn(TraceContext::sampled).hasSizeGreaterThan(MESSAGES);
        assertThat(spans).filteredOn(TraceContext::sampled).allMatch(ObservedConnectionsIT::isRoot);
        // A worker can still begin a transaction for a message that another has just handled.
        eventually(() -> assertThat(spansOfEachPoll()).isNotEmpty().noneMatch(TraceContext::sampled));
    }

    /** Waits for the rarest poll, which is the check of the offsets on the thread of the Kafka consumer. */
    private List<TraceContext> spansOfEachPoll() {
        Connections connections = context.getBean(Connections.class);
        connections.spans.clear();
        connections.threads.clear();
        eventually(() -> assertThat(connections.threads).anyMatch(name -> name.contains("-C-")));
        return connections.spans;
    }

    private List<Long> depthsWith(String... properties) {
        start(
                Listener.class,
                Stream.concat(
                                Stream.of(
                                        "management.tracing.sampling.probability=1",
                                        "outbox.inbox.metrics-interval=200ms"),
                                Stream.of(properties))
                        .toArray(String[]::new));
        burst(MESSAGES, 4);
        awaitBurst(MESSAGES, 4);
        List<Long> depths = context.getBean(Listener.class).depths;
        eventually(() -> assertThat(depths).hasSize(2 * MESSAGES + 3));
        return depths;
    }

    private static boolean isRoot(TraceContext span) {
        return span.parentId() == null || span.parentId().matches("0*");
    }
}
