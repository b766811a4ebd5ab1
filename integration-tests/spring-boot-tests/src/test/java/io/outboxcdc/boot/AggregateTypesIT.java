package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;

import static org.assertj.core.api.Assertions.assertThat;

/** A handler gets only the events of its own aggregate type, which the topic shows. */
@Tag("full")
class AggregateTypesIT extends ListenerFixture {

    @AggregateEvent(aggregateType = "order")
    interface Order {
        record Cancelled(int id) implements Order {}
    }

    @AggregateEvent(aggregateType = "invoice")
    interface Invoice {
        record Paid(int id) implements Invoice {}

        record Cancelled(int id) implements Invoice {}
    }

    @KafkaListener(
            topics = {TOPIC + ".event.order", TOPIC + ".event.invoice"},
            containerFactory = INBOX)
    static class TwoTopics extends Recording {
        @KafkaHandler
        void on(Order.Cancelled event) {
            effect("order " + event);
        }

        @KafkaHandler
        void on(Invoice.Paid event) {
            effect("invoice " + event);
        }
    }

    @KafkaListener(topicPattern = TOPIC + ".*", containerFactory = INBOX)
    static class ByPattern extends Recording {
        @KafkaHandler
        void on(Order.Cancelled event) {
            effect("order " + event);
        }

        @KafkaHandler
        void on(Invoice.Cancelled event) {
            effect("invoice " + event);
        }
    }

    @Test
    @Tag("ci")
    void anEventOfAnotherAggregateTypeIsSkipped() {
        Broker.with(topic + ".event.order", topic + ".event.invoice");
        start(TwoTopics.class);

        sendTo(topic + ".event.invoice", "1", "Cancelled", "{\"id\": 1}");
        sendTo(topic + ".event.invoice", "2", "Paid", "{\"id\": 2}");
        awaitEffects("invoice Paid[id=2]");
        sendTo(topic + ".event.order", "3", "Cancelled", "{\"id\": 3}");

        awaitEffects("invoice Paid[id=2]", "order Cancelled[id=3]");
        assertThat(count("skipped")).isOne();
    }

    @Test
    void aPatternDispatchesByTopicAndParksWhatItCannotTell() {
        Broker.with(topic + "-orders", topic + ".event.invoice");
        start(ByPattern.class, "outbox.inbox.topics.order=.*-orders");

        sendTo(topic + ".event.invoice", "1", "Cancelled", "{\"id\": 1}");
        awaitEffects("invoice Cancelled[id=1]");
        sendTo(topic + "-orders", "2", "Cancelled", "{\"id\": 2}");
        send("3", "Cancelled", "{\"id\": 3}");

        eventually(() -> assertThat(parked()).singleElement().asString().contains("outbox.inbox.topics.", topic));
        awaitEffects("invoice Cancelled[id=1]", "order Cancelled[id=2]");
    }
}
