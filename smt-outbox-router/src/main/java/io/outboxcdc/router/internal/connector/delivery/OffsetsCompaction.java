package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Bounds the offsets topic. Exactly-once writes an offset per transaction and reads the whole topic at every task start, and Kafka
 * never compacts the active segment, which by default grows to 1 GiB.
 *
 * <p>{@code delete.retention.ms} is left alone, although it keeps a day of transaction markers: a replica or worker that is offline
 * for longer than that misses markers and tombstones.
 */
final class OffsetsCompaction {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetsCompaction.class);

    private static final List<ConfigEntry> SETTINGS = List.of(
            new ConfigEntry(TopicConfig.SEGMENT_BYTES_CONFIG, "4194304"),
            new ConfigEntry(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "0.1"));

    private OffsetsCompaction() {}

    /** Changes nothing if the operator has set the topic's segment size, and replaces no other topic-level value. */
    static void enable(Admin admin, String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try {
            Config current = Objects.requireNonNull(
                    admin.describeConfigs(List.of(resource)).all().get().get(resource));
            if (isSet(current, TopicConfig.SEGMENT_BYTES_CONFIG)) {
                return;
            }
            List<ConfigEntry> unset = SETTINGS.stream()
                    .filter(entry -> !isSet(current, entry.name()))
                    .toList();
            List<AlterConfigOp> changes = unset.stream()
                    .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                    .toList();
            admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
            LOG.info("Set {} on offsets topic {}, so that Kafka compacts it", text(unset), topic);
        } catch (ExecutionException e) {
            LOG.warn(
                    "Cannot check or set the segment size of the offsets topic ({}). With large segments, task starts slow down"
                            + " over time. To set it: kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic {} --add-config {}",
                    e.getMessage(),
                    topic,
                    text(SETTINGS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isSet(Config config, String name) {
        ConfigEntry entry = config.get(name);
        return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    private static String text(List<ConfigEntry> entries) {
        return entries.stream().map(entry -> entry.name() + "=" + entry.value()).collect(Collectors.joining(","));
    }
}
