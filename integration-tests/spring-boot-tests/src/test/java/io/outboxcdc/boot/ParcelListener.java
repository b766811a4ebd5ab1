package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.handler.annotation.Header;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Listeners that share a group. Each message persists a parcel and publishes an event, then runs the test's action for its label. */
class ParcelListener {

    final Map<String, Runnable> actions = new ConcurrentHashMap<>();

    @PersistenceContext
    EntityManager entities;

    @Autowired
    OutboxPublisher outbox;

    @KafkaListener(topics = "parcels", containerFactory = "inboxContainerFactory")
    void sent(
            Parcel.Sent sent,
            @Header(KafkaHeaders.RECEIVED_KEY) String key,
            @Header(KafkaHeaders.GROUP_ID) String group,
            @Header("id") UUID id,
            @Header("tenant") int tenant,
            @Header("eventType") String type) {
        apply(sent.parcelLabel(), key + " " + group + " " + type + " " + id + " " + tenant);
    }

    @KafkaListener(topicPattern = "return.*", containerFactory = "inboxContainerFactory")
    void returned(ConsumerRecord<String, String> record) {
        apply("returned " + record.value(), record.key());
    }

    @KafkaListener(
            topics = "scans",
            containerFactory = "inboxContainerFactory",
            properties = {
                "value.deserializer=org.springframework.kafka.support.serializer.ErrorHandlingDeserializer",
                "spring.deserializer.value.delegate.class=org.apache.kafka.common.serialization.UUIDDeserializer"
            })
    void scanned(ConsumerRecord<String, UUID> record) {
        apply("scanned " + record.value(), record.key());
    }

    private void apply(String label, String details) {
        entities.persist(new Parcel(label));
        outbox.publish("parcel", label, "Received", Map.of("details", details));
        actions.getOrDefault(label, () -> {}).run();
    }
}
