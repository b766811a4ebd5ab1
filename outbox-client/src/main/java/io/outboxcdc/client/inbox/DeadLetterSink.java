package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Sends messages that have used all their attempts: the original record, plus headers with the reason and its source. A crash between
 * the send and the deletion of the stored message causes a duplicate with the same id.
 *
 * @param producer empty if the policy has no dead-letter topic
 */
record DeadLetterSink(String topic, String consumer, Optional<Producer<byte[], byte[]>> producer)
        implements AutoCloseable {

    static final DeadLetterSink NONE = new DeadLetterSink("", "", Optional.empty());

    static DeadLetterSink of(InboxConsumerBuilder settings) {
        Optional<String> topic = settings.retry.deadLetterTopic();
        if (topic.isEmpty()) {
            return NONE;
        }
        Producer<byte[], byte[]> producer = new KafkaProducer<>(
                ConsumerSettings.forProducer(settings.kafka), new ByteArraySerializer(), new ByteArraySerializer());
        return new DeadLetterSink(topic.get(), settings.inbox.consumer(), Optional.of(producer));
    }

    /**
     * Sends a message asynchronously. Keep it stored until the future succeeds, and retry if it fails.
     *
     * @param attempts the number of failed attempts
     */
    Future<?> send(InboxMessage message, int attempts) {
        try {
            return producer.orElseThrow(() -> new IllegalStateException("There is no dead-letter topic."))
                    .send(letter(message, attempts));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        producer.ifPresent(Producer::close);
    }

    private ProducerRecord<byte[], byte[]> letter(InboxMessage message, int attempts) {
        ProducerRecord<byte[], byte[]> letter = new ProducerRecord<>(topic, message.key(), message.value());
        message.headers().forEach(header -> letter.headers().add(header.name(), header.value()));
        String problem = "The handler of consumer " + consumer + " has thrown at " + attempts + " attempts.";
        letter.headers()
                .add("outbox.error.reason", "HANDLER_FAILED".getBytes(UTF_8))
                .add("outbox.error.message", problem.getBytes(UTF_8))
                .add("outbox.source.place", message.place().getBytes(UTF_8));
        return letter;
    }
}
