package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.annotation.KafkaListener;

import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A claim means that the effect happened, and a message that waits for long is reported. */
@Tag("full")
class ListenerClaimsIT extends ListenerFixture {

    private static final String CANCELLED = "{\"reason\": \"late\"}";

    static class TwoServices extends Recording {
        @KafkaListener(
                topics = {TOPIC, TOPIC + "-other"},
                containerFactory = INBOX)
        void on(String payload) {
            effect(payload);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aSkippedEventHasItsEffectOnceWhenItIsReplayedToALaterRelease(int workers) {
        start(TypedListenerIT.OneMethod.class, "outbox.inbox.workers=" + workers);
        UUID skipped = send("k", "order.cancelled", CANCELLED);
        place("k", "book");
        awaitEffects("book");
        context.close();

        start(TypedListenerIT.Handlers.class, "outbox.inbox.workers=" + workers);
        sendTo(topic, skipped, "k", "order.cancelled", CANCELLED);
        sendTo(topic, skipped, "k", "order.cancelled", CANCELLED);
        place("k", "pen");

        awaitEffects("book", "late", "pen 1234");
    }

    @Test
    void aFilteredEventKeepsNoClaim() {
        start(ListenerConfigurationIT.OwnFilter.class);

        place("k", "pen");
        UUID handled = place("k", "book");

        awaitEffects("book");
        assertThat(column("SELECT message_id FROM inbox")).containsExactly(handled.toString());
    }

    @Test
    void equalIdsOfTwoTopicsAreDifferentEvents() {
        Broker.with(topic + "-other");
        start(TwoServices.class);
        sendTo(topic, 1, "k", null, "order");
        awaitEffects("order");

        sendTo(topic + "-other", 1, "k", null, "invoice");
        sendTo(topic + "-other", 1, "k", null, "invoice");
        sendTo(topic + "-other", 2, "k", null, "next");

        awaitEffects("order", "invoice", "next");
    }

    @Test
    void aMessageThatHasWaitedForLongDegradesTheHealth() {
        start(TypedListenerIT.OneMethod.class, "outbox.inbox.metrics-interval=100ms");
        send("k", "OrderPlaced", "unreadable");
        eventually(() -> assertThat(health()).startsWith("UP").contains("waiting=1"));

        database.execute("UPDATE inbox_message SET stored_at = now() - interval '3 days'");
        eventually(() -> assertThat(health()).startsWith("DEGRADED").contains("overdue=1"));

        database.execute("DELETE FROM inbox_message");
        eventually(() -> assertThat(health()).startsWith("UP"));
    }
}
