package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.clients.producer.Producer;

import java.util.Optional;

final class Senders {

    private Senders() {}

    /** A sender that neither waits nor grows batches. */
    static BatchingSender plain(Producer<byte[], byte[]> producer) {
        return new BatchingSender(
                producer,
                new SendWindow(Long.MAX_VALUE, Long.MAX_VALUE, () -> 1),
                new BatchGrowth(TopicCatalog.UNKNOWN, 1 << 20),
                Optional.empty());
    }
}
