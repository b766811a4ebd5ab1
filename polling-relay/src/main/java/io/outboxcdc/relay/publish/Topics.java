package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

import static java.util.Objects.requireNonNull;

/**
 * Checks that topics exist, and creates them as the shipped connector's {@code topic.creation.*} settings do. Without
 * this check, the producer would block for a minute on a missing topic. Thread-safe.
 */
public final class Topics {

    /** How long a problem is cached, since thousands of events can target the same missing topic. */
    private static final long CACHE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Map<String, String> UNLIMITED_RETENTION = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    private final Admin admin;
    private final boolean create;
    private final Map<String, NewTopic> special;
    private final Map<String, Integer> partitions = new ConcurrentHashMap<>();
    private final Map<Destination, CachedProblem> problems = new ConcurrentHashMap<>();

    private record Destination(String topic, @Nullable Integer partition) {}

    private record CachedProblem(Optional<String> problem, long nanoTime) {}

    /**
     * Creates an instance that uses this admin client.
     *
     * @param create whether to create missing topics
     * @param deadLetter the dead-letter topic, created with one partition and unlimited retention
     * @param position the empty topic whose offsets carry the batch notes, created with one partition
     */
    public Topics(Admin admin, boolean create, String deadLetter, String position) {
        this.admin = admin;
        this.create = create;
        this.special = Map.of(
                deadLetter,
                new NewTopic(deadLetter, Optional.of(1), Optional.empty()).configs(UNLIMITED_RETENTION),
                position,
                new NewTopic(position, Optional.of(1), Optional.empty()));
    }

    /**
     * Checks a record's destination, and creates the topic if that is needed and allowed.
     *
     * @param partition the record's explicit partition, if any
     * @return why the record cannot be sent; empty if it can
     * @throws KafkaException if Kafka is unavailable
     */
    public Optional<String> problem(String topic, @Nullable Integer partition) {
        Integer known = partitions.get(topic);
        if (known != null && (partition == null || partition < known)) {
            return Optional.empty();
        }
        Destination destination = new Destination(topic, partition);
        CachedProblem last = problems.get(destination);
        if (last != null && System.nanoTime() - last.nanoTime() < CACHE_NANOS) {
            return last.problem();
        }
        Optional<String> problem = check(topic, partition);
        if (problem.isPresent()) {
            problems.put(destination, new CachedProblem(problem, System.nanoTime()));
        } else {
            problems.remove(destination);
        }
        return problem;
    }

    /**
     * Clears the cache. Call it after a failed batch: if a topic was deleted, the producer would otherwise block on it
     * at every retry.
     */
    public void forget() {
        partitions.clear();
        problems.clear();
    }

    private Optional<String> check(String topic, @Nullable Integer partition) {
        try {
            OptionalInt found = describe(topic);
            if (found.isEmpty()) {
                if (!create) {
                    return Optional.of("topic " + topic + " does not exist, and topics.create is false");
                }
                create(topic);
                found = describe(topic);
            }
            if (found.isEmpty()) {
                return Optional.of("topic " + topic + " is not available yet");
            }
            return partition == null || partition < found.getAsInt()
                    ? Optional.empty()
                    : Optional.of("topic " + topic + " has no partition " + partition);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException retriable) {
                throw retriable;
            }
            return Optional.of("topic " + topic + " cannot be used: " + e.getMessage());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private OptionalInt describe(String topic) throws ExecutionException, InterruptedException {
        try {
            TopicDescription found = requireNonNull(admin.describeTopics(List.of(topic))
                            .topicNameValues()
                            .get(topic))
                    .get();
            partitions.put(topic, found.partitions().size());
            return OptionalInt.of(found.partitions().size());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return OptionalInt.empty();
            }
            throw e;
        }
    }

    private void create(String topic) throws ExecutionException, InterruptedException {
        NewTopic wanted = special.getOrDefault(topic, new NewTopic(topic, Optional.empty(), Optional.empty()));
        try {
            admin.createTopics(List.of(wanted)).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }
}
