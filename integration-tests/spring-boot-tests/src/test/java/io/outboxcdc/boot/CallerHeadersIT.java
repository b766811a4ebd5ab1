package io.outboxcdc.boot;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.outbox.TraceContext;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** No trace header of a request can fail the business transaction. */
class CallerHeadersIT {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-";

    private ConfigurableApplicationContext context;
    private JdbcTemplate database;

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    void openTelemetryKeepsWhatCanBeStored() {
        start(Postgres.newDatabase(), OptionalLibraries.WITH_OPENTELEMETRY);

        assertThat(stored(Map.of("baggage", "tenant=acme", "tracestate", "shop=1"), 1))
                .containsEntry("baggage", "tenant=acme")
                .containsEntry("tracestate", "shop=1")
                .containsEntry("tenant", "acme");
        assertThat(stored(Map.of("baggage", "tenant=a%00b"), 1)).doesNotContainKey("tenant");
        assertHarmless();
    }

    @Test
    @Tag("full")
    void braveKeepsWhatCanBeStored() {
        start(Postgres.newDatabase());

        assertThat(stored(Map.of("tenant", "acme"), 1)).containsEntry("tenant", "acme");
        assertHarmless();
    }

    @Test
    @Tag("full")
    void aCharacterThatTheDatabaseLacksIsDropped() {
        start(
                Postgres.newDatabase("ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0"),
                OptionalLibraries.WITH_OPENTELEMETRY);

        assertThat(stored(Map.of("baggage", "tenant=m%C3%BCller"), 1)).containsEntry("tenant", "müller");
        assertThat(stored(Map.of("baggage", "tenant=%E2%82%AC"), 1)).doesNotContainKey("tenant");
    }

    private void assertHarmless() {
        assertThat(stored(Map.of("baggage", "tenant=a%00b,=,%", "tracestate", "\0=,"), 1))
                .doesNotContainKey("tracestate");
        assertThat(stored(Map.of("tenant", "a\0b"), 1)).doesNotContainKey("tenant");
        assertThat(stored(Map.of("baggage", "id=forged", "id", "forged"), 1)).doesNotContainKey("id");
        // The table counts headers twice, so this one fits the record but not the table's constraint.
        assertThat(stored(Map.of("tenant", "t".repeat(2_000)), 997_000)).doesNotContainKey("tenant");
        assertThat(stored(Map.of("tenant", "t".repeat(2_000)), 990_000)).containsKey("tenant");
    }

    private void start(String url, String... properties) {
        database = Postgres.jdbc(url);
        context = Application.on(
                        url,
                        Application.WITHOUT_JPA,
                        "outbox.sql.init=without-slot",
                        "management.tracing.baggage.remote-fields=tenant,id")
                .properties(properties)
                .run();
    }

    /** Publishes within a request, observed as by Spring's web filter, and returns the row's headers. */
    private Map<String, String> stored(Map<String, String> sent, int payloadLength) {
        Map<String, String> request = new HashMap<>(sent);
        request.put("traceparent", TRACE + "00f067aa0ba902b7-01");
        ReceiverContext<Map<String, String>> received = new ReceiverContext<>(Map::get);
        received.setCarrier(request);
        OutboxEvent event = OutboxEvent.of("order", "7").withPayload("p".repeat(payloadLength));

        UUID id = Observation.createNotStarted("request", () -> received, context.getBean(ObservationRegistry.class))
                .observe(() -> context.getBean(TransactionTemplate.class).execute(status -> {
                    // Applications store these themselves for a delayed event.
                    assertThat(context.getBean(TraceContext.class).headers().values())
                            .noneMatch(value -> value.contains("\0"));
                    return context.getBean(OutboxPublisher.class).publish(event);
                }));

        Map<String, String> headers = new HashMap<>();
        database.queryForList("SELECT key, value FROM outbox, jsonb_each_text(headers) WHERE id = ?", id)
                .forEach(row -> headers.put((String) row.get("key"), (String) row.get("value")));
        assertThat(headers.get("traceparent")).startsWith(TRACE);
        return headers;
    }
}
