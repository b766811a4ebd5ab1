package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.kafka.annotation.KafkaListener;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** An application whose JPA listener publishes before and during its commit, and the messages that it is sent. */
abstract class TracedListeners extends ListenerFixture {

    static final String WRITER_SPAN = "00f067aa0ba902b7";

    static class Listener extends Recording {
        private final Set<String> seen = ConcurrentHashMap.newKeySet();

        @PersistenceContext
        EntityManager entities;

        @Autowired
        OutboxPublisher outbox;

        @Autowired
        ApplicationEventPublisher application;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String name) {
            if (name.equals("retried") && seen.add(name)) {
                throw new IllegalStateException("first attempt");
            }
            if (name.equals("deferred")) {
                jdbc.update("INSERT INTO once VALUES (1), (1)");
            }
            Account account = new Account(name.hashCode());
            account.afterInsert = () -> outbox.publish("account", name, "PostPersist", 1);
            entities.persist(account);
            application.publishEvent(
                    new PublisherContract.BeforeCommit(() -> outbox.publish("account", name, "BeforeCommit", 1)));
            outbox.publish("account", name, "Handler", 1);
        }
    }

    /** Adds JPA, the outbox, and a single retry. */
    static String[] properties(String... others) {
        return Stream.concat(
                        Stream.of(
                                "spring.autoconfigure.exclude=",
                                "outbox.sql.init=without-slot",
                                "outbox.inbox.retry.max-attempts=2"),
                        Stream.of(others))
                .toArray(String[]::new);
    }

    void createTables() {
        prepare();
        database.execute(Account.TABLE + "; CREATE TABLE once (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
    }

    /** Returns the id of the message's trace. */
    String sendTraced(String name) {
        String trace = UUID.randomUUID().toString().replace("-", "");
        var record = new ProducerRecord<>(topic, name, name);
        Map.of(
                        "id",
                        name,
                        "traceparent",
                        "00-" + trace + "-" + WRITER_SPAN + "-01",
                        "tracestate",
                        "shop=1",
                        "baggage",
                        "tenant=acme")
                .forEach((header, text) -> record.headers().add(header, text.getBytes(UTF_8)));
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(record)).succeedsWithin(Program.PATIENCE);
        }
        return trace;
    }

    void assertEventsContinue(String name, String trace) {
        eventually(() -> assertThat(database.queryForList("""
                        SELECT concat_ws(' ', event_type, split_part(headers ->> 'traceparent', '-', 2),
                            headers ->> 'tracestate', headers ->> 'baggage')
                        FROM outbox WHERE aggregate_id = ? ORDER BY created_at""", String.class, name))
                .containsExactly(
                        "Handler " + trace + " shop=1 tenant=acme",
                        "BeforeCommit " + trace + " shop=1 tenant=acme",
                        "PostPersist " + trace + " shop=1 tenant=acme"));
    }

    Map<String, String> messagingAttributes(String name) {
        return Map.of(
                "messaging.system",
                "kafka",
                "messaging.operation.name",
                "process",
                "messaging.destination.name",
                topic,
                "messaging.message.id",
                name);
    }
}
