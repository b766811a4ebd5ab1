package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.network.Selectable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/**
 * Opens more producers for a task whose brokers are distant. A broker's default socket buffer admits about 135 kB per round trip on
 * each connection, and a producer has one connection to it. Thread-safe.
 */
final class ExtraProducers {

    private static final int COUNT = 3;

    /** From this round trip on, a connection carries less than 20 MB/s. */
    private static final Duration DISTANT = Duration.ofMillis(7);

    /** The quickest request counts, because a busy worker or broker delays some. */
    private static final int PROBES = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ExtraProducers.class);

    private final List<Producer<byte[], byte[]>> opened = new ArrayList<>();
    private boolean closed;

    void openIfDistant(Admin admin, AbstractConfig config, ProducerPool pool) {
        try {
            if (isDistant(admin)) {
                open(config, pool);
            }
        } catch (ExecutionException | KafkaException e) {
            LOG.info("The task keeps one producer, which slows distant brokers: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isDistant(Admin admin) throws ExecutionException, InterruptedException {
        for (int probe = 0; probe < PROBES; probe++) {
            long start = System.nanoTime();
            admin.describeCluster().clusterId().get();
            if (System.nanoTime() - start < DISTANT.toNanos()) {
                return false;
            }
        }
        return true;
    }

    private synchronized void open(AbstractConfig config, ProducerPool pool) {
        if (closed) {
            return;
        }
        for (int number = 1; number <= COUNT; number++) {
            opened.add(new KafkaProducer<>(settings(config, number)));
        }
        pool.add(opened);
        LOG.info("The brokers are distant, so {} producers will share a backlog", COUNT + 1);
    }

    /** They keep the client id, so that one quota covers them all. Their metrics therefore need a JMX domain of their own. */
    private static Map<String, Object> settings(AbstractConfig config, int number) {
        Map<String, Object> settings = new HashMap<>(config.originals());
        settings.putIfAbsent(ProducerConfig.SEND_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        settings.put(CommonClientConfigs.METRICS_CONTEXT_PREFIX + MetricsContext.NAMESPACE, "outbox.producer" + number);
        // Another reporter could take them for duplicates.
        settings.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, JmxReporter.class.getName());
        return settings;
    }

    /** Connect has waited for their records before its last offset, and the next task sends the rest. */
    synchronized void close() {
        closed = true;
        opened.forEach(producer -> producer.close(Duration.ZERO));
    }
}
