package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.upstream.ConnectField;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket buffer of a producer that Connect has already created. Kafka's default of 128 kB limits the bytes per round trip. */
final class SendBuffer {

    private static final Logger LOG = LoggerFactory.getLogger(SendBuffer.class);

    private SendBuffer() {}

    /** Lets the operating system size it for new connections, unless the user has chosen a size. */
    static void lift(Producer<?, ?> producer, AbstractConfig config) {
        if (config.originals().containsKey(ProducerConfig.SEND_BUFFER_CONFIG)) {
            return;
        }
        try {
            Object client = ConnectField.NETWORK_CLIENT.of(ConnectField.SENDER.of(producer));
            ConnectField.SEND_BUFFER.set(client, Selectable.USE_DEFAULT_BUFFER_SIZE);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "Cannot enlarge the send buffer in this Kafka version, which slows distant brokers: {}",
                    e.toString());
        }
    }
}
