package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Reads the lag of consumer groups. Not thread-safe. */
public final class GroupReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupReader.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration COUNTING = Duration.ofSeconds(1);

    private final Properties settings;
    private final List<String> groups;
    private final Properties consumerSettings;
    private final Map<String, WaitingRecords> waiting = new HashMap<>();
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private @Nullable Admin admin;
    private boolean mayRead = true;
    private String lastWarning = "";

    public GroupReader(Map<String, String> kafka, List<String> groups) {
        this.groups = groups;
        this.consumerSettings = KafkaClients.settings(
                KafkaClients.withTimeout(kafka, KafkaClients.timeout(kafka).orElse(TIMEOUT)));
        this.settings = settings(
                KafkaClients.withTimeout(kafka, KafkaClients.timeout(kafka).orElse(TIMEOUT)));
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, "slot-monitor");
    }

    /** The consumer settings that apply to an admin client, including those of config providers and login plugins. */
    public static Properties settings(Map<?, ?> kafka) {
        Properties adminSettings = new Properties();
        kafka.forEach((key, value) -> {
            String name = String.valueOf(key);
            if (AdminClientConfig.configNames().contains(name)
                    || !ConsumerConfig.configNames().contains(name)) {
                adminSettings.put(name, value);
            }
        });
        return adminSettings;
    }

    /** The current lag of each group. If Kafka is unavailable, returns an empty list instead of stale values. */
    public List<GroupLag> read() {
        if (groups.isEmpty()) {
            return List.of();
        }
        try {
            if (admin == null) {
                admin = Admin.create(settings);
            }
            List<GroupLag> lags = readLags(admin);
            lastWarning = "";
            return lags;
        } catch (KafkaException | ExecutionException e) {
            warnOnce(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        if (admin != null) {
            admin.close(TIMEOUT);
        }
    }

    /** Logs each reason once. */
    private void warnOnce(String reason) {
        if (!reason.equals(lastWarning)) {
            LOG.warn("The lag of the consumer groups {} cannot be read: {}", groups, reason);
        }
        lastWarning = reason;
    }

    private List<GroupLag> readLags(Admin open) throws ExecutionException, InterruptedException {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = open.listConsumerGroupOffsets(groups.stream()
                        .collect(Collectors.toMap(group -> group, group -> new ListConsumerGroupOffsetsSpec())))
                .all()
                .get();
        Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
        committed
                .values()
                .forEach(offsets -> offsets.keySet().forEach(one -> partitions.put(one, OffsetSpec.latest())));
        Map<TopicPartition, ListOffsetsResultInfo> ends = open.listOffsets(
                        partitions, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .get();
        List<GroupLag> lags = new ArrayList<>();
        long deadline = System.nanoTime() + COUNTING.toNanos();
        committed.forEach((group, offsets) -> {
            WaitingRecords records = waiting.computeIfAbsent(group, WaitingRecords::new);
            records.update(
                    offsets,
                    partition -> Objects.requireNonNull(ends.get(partition)).offset());
            try {
                if (mayRead) {
                    records.count(this::consumer, deadline);
                }
            } catch (AuthorizationException e) {
                mayRead = false;
                LOG.info(
                        "Consumer lag includes transaction markers, because the monitor may not read the topics: {}",
                        e.getMessage());
            } catch (KafkaException e) {
                LOG.debug("Cannot count the records that wait for group {}.", group, e);
            }
            lags.addAll(records.lags());
        });
        return lags;
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        if (consumer == null) {
            consumer = KafkaClients.consumer(consumerSettings);
        }
        return consumer;
    }
}
