package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Creates durable topics. It tries each default in a dry run, and omits those that the cluster's policy refuses.
 *
 * @param timeout the limit for each request
 */
public record TopicCreator(Admin admin, Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(TopicCreator.class);

    /**
     * Whether another attempt may succeed. Kafka places no replica on a broker while that shuts down, but does once it has
     * stopped.
     */
    public static boolean isTransient(ExecutionException failure) {
        return failure.getCause() instanceof RetriableException
                || failure.getCause() instanceof InvalidReplicationFactorException;
    }

    /** Creates the topic, unless it exists. */
    public void create(TopicPlan plan) throws ExecutionException, InterruptedException {
        try {
            if (plan.chosen().containsKey(TopicPlan.REPLICAS) || !createReplicated(plan)) {
                createWithDefaults(plan, plan.chosen());
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    private void createWithDefaults(TopicPlan plan, Map<String, String> required)
            throws ExecutionException, InterruptedException {
        Map<String, String> settings = required;
        for (Map.Entry<String, String> entry : plan.defaults().entrySet()) {
            Map<String, String> extended = with(settings, entry.getKey(), entry.getValue());
            if (isAllowed(plan.name(), extended)) {
                settings = extended;
            }
        }
        request(plan.name(), settings, false).all().get();
        LOG.info("Created topic {} with {}", plan.name(), settings);
    }

    /**
     * Returns false unless the cluster takes more replicas than its default. It lists only its running brokers, so its refusal
     * decides whether it has enough. Redpanda refuses only the real request, and not the dry run.
     */
    private boolean createReplicated(TopicPlan plan) throws ExecutionException, InterruptedException {
        int running = admin.describeCluster(new DescribeClusterOptions().timeoutMs((int) timeout.toMillis()))
                .nodes()
                .get()
                .size();
        int ofBrokers = defaultReplicas(plan.name(), plan.chosen());
        for (int replicas = TopicPlan.DURABLE_REPLICAS; replicas > ofBrokers; replicas--) {
            Map<String, String> replicated = with(plan.chosen(), TopicPlan.REPLICAS, String.valueOf(replicas));
            try {
                if (isAllowed(plan.name(), replicated)) {
                    createWithDefaults(plan, replicated);
                    return true;
                }
            } catch (ExecutionException e) {
                boolean smallCluster = e.getCause() instanceof InvalidReplicationFactorException && running < replicas;
                if (!smallCluster) {
                    throw e;
                }
            }
        }
        return false;
    }

    /** The brokers' default, or 1 if a policy refuses it, or they show it only with DescribeConfigs. */
    private int defaultReplicas(String topic, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        try {
            return request(topic, settings, true).replicationFactor(topic).get();
        } catch (ExecutionException e) {
            // While too few brokers run for their own default, fewer replicas would stay for good.
            if (isTransient(e)) {
                throw e;
            }
            return 1;
        }
    }

    private boolean isAllowed(String topic, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        try {
            request(topic, settings, true).all().get();
            return true;
        } catch (ExecutionException e) {
            if (isTransient(e) || e.getCause() instanceof TopicExistsException) {
                throw e;
            }
            LOG.info("Kafka refuses to create topic {} with {}: {}", topic, settings, e.getMessage());
            return false;
        }
    }

    private CreateTopicsResult request(String topic, Map<String, String> settings, boolean dryRun) {
        Map<String, String> configs = new HashMap<>(settings);
        Optional<Integer> partitions =
                Optional.ofNullable(configs.remove(TopicPlan.PARTITIONS)).map(Integer::valueOf);
        Optional<Short> replicas =
                Optional.ofNullable(configs.remove(TopicPlan.REPLICAS)).map(Short::valueOf);
        return admin.createTopics(
                List.of(new NewTopic(topic, partitions, replicas).configs(configs)),
                new CreateTopicsOptions().validateOnly(dryRun).timeoutMs((int) timeout.toMillis()));
    }

    private static Map<String, String> with(Map<String, String> settings, String key, String value) {
        Map<String, String> extended = new HashMap<>(settings);
        extended.put(key, value);
        return extended;
    }
}
