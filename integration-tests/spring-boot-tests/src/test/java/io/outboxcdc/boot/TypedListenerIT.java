package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.WaitingMessages;
import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.OutboxPublisher;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.annotation.Transactional;

import java.sql.SQLException;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** No event is read as another type. */
@Tag("full")
class TypedListenerIT extends ListenerFixture {

    @AggregateEvent
    sealed interface Payment {}

    record Paid(int cents) implements Payment {}

    record Refunded(int cents) implements Payment {}

    @Transactional
    @KafkaListener(topics = TOPIC, containerFactory = INBOX)
    static class Handlers extends Recording {
        @KafkaHandler
        void on(@Header("tenant") int tenant, OrderPlaced event) {
            effect(event.item() + " " + tenant);
        }

        @KafkaHandler
        void on(Message<OrderCancelled> message) {
            effect(message.getPayload().reason());
        }

        @KafkaHandler
        void on(Payment event) {
            effect(event);
        }
    }

    static class Forwarding extends Recording {
        @Autowired
        OutboxPublisher outbox;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(JsonMapperIT.Shipped event) {
            outbox.publish(event);
        }
    }

    static class Raising {
        @Autowired
        ApplicationEventPublisher events;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(Account.Renamed event) {
            events.publishEvent(event);
        }
    }

    static class WithDefault extends Handlers {
        @KafkaHandler(isDefault = true)
        void other(ConsumerRecord<String, String> record) {
            effect("other " + record.value());
        }
    }

    static class OneMethod extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void ship(OrderPlaced event) {
            effect(event.item());
        }
    }

    static class Untyped extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void ship(Unannotated event, @Header("eventType") String type) {
            effect("shipped " + event.item());
        }
    }

    @Test
    @Tag("smoke")
    void dispatchesOnTheEventTypeAndCountsWhatItSkips() {
        start(Handlers.class);

        send("other", null, "{}");
        place("k", "book");
        send("k", "Unknown", "not JSON");
        send("k", null, null);
        send("k", "Paid", "{\"cents\": 5}");
        cancel("k");
        send("k", "Refunded", "{\"cents\": 5}");

        awaitEffects("book 1234", "Paid[cents=5]", "late", "Refunded[cents=5]");
        assertThat(count("skipped")).isEqualTo(2);
        assertThat(parked()).singleElement().asString().contains("event.type.header");
    }

    @Test
    void parksAnUnhandledTypeOnRequestAndHoldsItsKey() throws SQLException {
        start(OneMethod.class, "outbox.inbox.unhandled=park");

        UUID cancellation = send("a", "order.cancelled", "{}");
        place("a", "held");
        place("b", "free");

        awaitEffects("free");
        assertThat(parked()).singleElement().asString().contains("order.cancelled", "OrderPlaced");
        WaitingMessages.of(database.getDataSource(), topic).discard(cancellation.toString());
        awaitEffects("free", "held");
    }

    @Test
    void listenerAndPublisherUseThePreferredJackson() {
        // Spring Boot 3 knows only Jackson 2, and rejects that name for it.
        String preference = Application.IS_BOOT_4 ? JsonMapperIT.PREFER_JACKSON2 : "outbox.json-mapper=jackson2";
        start(Forwarding.class, "outbox.sql.init=without-slot", OptionalLibraries.WITH_JACKSON2, preference);

        send("k", "Shipped", "{\"order-id\": 7}");

        eventually(() -> assertThat(column("SELECT payload::text FROM outbox")).containsExactly("{\"order-id\": 7}"));
    }

    @Test
    void aDefaultHandlerReceivesOnlyTheOtherTypes() {
        start(WithDefault.class);

        send("k", "Unknown", "1");
        cancel("k");
        send("k", null, "2");

        awaitEffects("other 1", "late", "other 2");
    }

    @Test
    void aMethodThatTakesTheEventTypeReceivesEveryType() {
        start(Untyped.class);

        place("k", "book");
        cancel("k");

        awaitEffects("shipped book", "shipped null");
    }

    @Test
    void aReceivedEventCannotBeRaised() {
        start(Raising.class, "outbox.sql.init=without-slot", "outbox.inbox.retry.max-attempts=1");

        send("k", "Renamed", "{\"id\": 7}");

        eventually(() -> assertThat(parked()).singleElement().asString().contains("EVENT_PUBLISHED_TWICE"));
        assertThat(column("SELECT id FROM outbox")).isEmpty();
    }
}
