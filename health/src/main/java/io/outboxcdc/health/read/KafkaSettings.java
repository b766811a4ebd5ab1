package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.kafka.KafkaClusterReader;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** Broker and topic settings for the checks. They rarely change, so they are read in the background and never delay a sample. */
public final class KafkaSettings {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaSettings.class);
    private static final int SAMPLES_BETWEEN_READS = 60;

    private final Map<String, String> client;
    private final ConnectReader connect;
    private final ExecutorService threads;
    private volatile Optional<KafkaCluster> latest = Optional.empty();
    private @Nullable Future<?> reading;
    private List<Pipeline> pipelines = List.of();
    private int samples;

    public KafkaSettings(Map<String, String> client, ConnectReader connect, ExecutorService threads) {
        this.connect = connect;
        this.client = client;
        this.threads = threads;
    }

    /** Called once per sample; starts a read when one is due or a connector has changed. */
    public synchronized void refresh(List<Pipeline> current) {
        boolean due = ++samples >= SAMPLES_BETWEEN_READS || !current.equals(pipelines);
        if (due && (reading == null || reading.isDone())) {
            samples = 0;
            pipelines = current;
            reading = threads.submit(() -> read(current));
        }
    }

    public synchronized boolean isReading() {
        return reading != null && !reading.isDone();
    }

    /** The last successful read. */
    public Optional<KafkaCluster> latest() {
        return latest;
    }

    private void read(List<Pipeline> current) {
        try {
            latest = Optional.of(KafkaClusterReader.read(client, current)
                    .withWorkers(() -> current.stream()
                            .findFirst()
                            .flatMap(connect::usesExactlyOnce)
                            .or(() -> latest.flatMap(KafkaCluster::exactlyOnceWorkers))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            // An unavailable Kafka has its own alert.
            LOG.debug("Cannot read the topic settings.", e);
        }
    }
}
