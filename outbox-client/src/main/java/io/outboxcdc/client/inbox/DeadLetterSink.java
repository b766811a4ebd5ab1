package io.outboxcdc.client.inbox;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The optional dead-letter destination for messages that have used all their attempts. */
final class DeadLetterSink implements AutoCloseable {

    static final DeadLetterSink NONE = new DeadLetterSink(Optional.empty());

    private final Optional<KafkaDeadLetters> letters;

    private DeadLetterSink(Optional<KafkaDeadLetters> letters) {
        this.letters = letters;
    }

    static DeadLetterSink of(InboxConsumerBuilder settings) {
        return new DeadLetterSink(settings.retry
                .deadLetterTopic()
                .map(topic -> new KafkaDeadLetters(
                        topic, settings.inbox.consumer(), ConsumerSettings.forProducer(settings.kafka))));
    }

    /**
     * Sends a message asynchronously. Keep it stored until the future succeeds, and retry if it fails.
     *
     * @param attempts the number of failed attempts
     */
    Future<?> send(InboxMessage message, int attempts) {
        try {
            return letters.orElseThrow(() -> new IllegalStateException("There is no dead-letter topic."))
                    .send(message, attempts);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        letters.ifPresent(KafkaDeadLetters::close);
    }
}
