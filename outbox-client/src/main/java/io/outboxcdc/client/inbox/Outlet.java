package io.outboxcdc.client.inbox;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The way out for messages that are given up, when there is one. */
final class Outlet implements AutoCloseable {

    static final Outlet NONE = new Outlet(Optional.empty());

    private final Optional<KafkaDeadLetters> letters;

    private Outlet(Optional<KafkaDeadLetters> letters) {
        this.letters = letters;
    }

    static Outlet of(InboxConsumerBuilder settings) {
        return new Outlet(settings.retry
                .deadLetterTopic()
                .map(topic -> new KafkaDeadLetters(
                        topic, settings.inbox.consumer(), ConsumerSettings.forProducer(settings.kafka))));
    }

    /**
     * Begins to send a message. It is safe when the result is there; when that is a failure, keep the message and send it again.
     *
     * @param attempts how often it was tried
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
