package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import static java.util.Objects.requireNonNull;

/**
 * Stops an existing dead-letter topic from deleting records.
 *
 * @param timeout the limit for each request
 */
public record LetterRetention(Admin admin, Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(LetterRetention.class);

    /**
     * Lifts the retention and compaction that the topic inherits from the brokers. A limit on the topic itself is the operator's
     * decision, and then nothing changes.
     *
     * @return whether the topic now keeps every record
     * @throws ExecutionException if Kafka is unavailable, the topic is missing, or the login may not read its settings
     */
    public boolean keepForever(String topic) throws ExecutionException, InterruptedException {
        List<ConfigEntry> limits = limits(topic);
        if (limits.isEmpty()) {
            return true;
        }
        if (limits.stream().anyMatch(limit -> limit.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)) {
            return false;
        }
        List<AlterConfigOp> changes = limits.stream()
                .map(limit -> new ConfigEntry(limit.name(), TopicPlan.KEEP_FOREVER.get(limit.name())))
                .map(unlimited -> new AlterConfigOp(unlimited, AlterConfigOp.OpType.SET))
                .toList();
        try {
            AlterConfigsOptions options = new AlterConfigsOptions().timeoutMs((int) timeout.toMillis());
            admin.incrementalAlterConfigs(Map.of(resource(topic), changes), options)
                    .all()
                    .get();
            LOG.info("Changed dead-letter topic {}, so that it keeps every record", topic);
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
                throw e;
            }
            LOG.warn("Cannot set {} on dead-letter topic {}: {}", TopicPlan.KEEP_FOREVER, topic, e.getMessage());
            return false;
        }
    }

    /** The settings by which the topic deletes records. */
    public List<ConfigEntry> limits(String topic) throws ExecutionException, InterruptedException {
        DescribeConfigsOptions options = new DescribeConfigsOptions().timeoutMs((int) timeout.toMillis());
        Config config = requireNonNull(admin.describeConfigs(List.of(resource(topic)), options)
                .all()
                .get()
                .get(resource(topic)));
        return config.entries().stream().filter(LetterRetention::deletes).toList();
    }

    private static boolean deletes(ConfigEntry setting) {
        if (!TopicPlan.KEEP_FOREVER.containsKey(setting.name()) || setting.value() == null) {
            return false;
        }
        return setting.name().equals(TopicConfig.CLEANUP_POLICY_CONFIG)
                ? setting.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                : !setting.value().startsWith("-") && !setting.value().equals(String.valueOf(Long.MAX_VALUE));
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
