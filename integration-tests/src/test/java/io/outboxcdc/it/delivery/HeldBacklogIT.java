package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Held events wait in PostgreSQL, and are released in pages. Those here are larger than the worker's whole heap of 320 MB. */
@Tag("full")
class HeldBacklogIT extends OperatedPipeline {

    private static final int EVENTS = 100_000;
    private static final Duration LONG = Duration.ofMinutes(10);

    private static final String THOUSAND_EVENTS = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload)
            SELECT 'order', 'a', to_jsonb(repeat('x', 3500)) FROM generate_series(1, 1000)""";

    @Test
    void aHundredThousandEventsAreHeldAndReleasedWithinTheHeap() throws Exception {
        outbox.dropAllChecks();
        deployConnector();
        UUID invalid = outbox.insert(OutboxRow.of("order").key("a").headers("[]"));
        for (int written = 0; written < EVENTS; written += 1000) {
            outbox.execute(THOUSAND_EVENTS);
        }
        topics.await("outbox.event.customer", outbox.insert(OutboxRow.of("customer")), LONG);
        assertThat(json(3, "holds list").path("held_events").asInt()).isEqualTo(EVENTS);

        connect().restart("outbox", false);
        run(0, "deadletters redrive --yes --set-null headers " + invalid);

        await().atMost(LONG)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> outbox.number("SELECT count(*) FROM outbox_held") == 0);
        run(0, "verify");
    }
}
