package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.upstream.ConnectField;
import org.apache.kafka.clients.producer.Producer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/**
 * Makes a producer fetch the metadata of several topics in its next request. Its first send to each topic would otherwise wait for
 * the write in flight and then for a request of its own, which is two round trips per topic.
 */
final class MetadataRequests {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataRequests.class);

    private MetadataRequests() {}

    /** Name only topics that are about to be written, because a broker can create those that a producer asks for. */
    static void add(Producer<?, ?> producer, List<String> topics) {
        try {
            Object metadata = ConnectField.PRODUCER_METADATA.of(producer);
            for (String topic : topics) {
                metadata.getClass()
                        .getMethod("add", String.class, long.class)
                        .invoke(metadata, topic, System.currentTimeMillis());
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("Cannot request the metadata of several topics at once: {}", e.toString());
        }
    }
}
