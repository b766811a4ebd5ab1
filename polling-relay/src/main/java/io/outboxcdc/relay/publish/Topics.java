package io.outboxcdc.relay.publish;

import io.outboxcdc.router.internal.kafka.LetterRetention;
import io.outboxcdc.router.internal.kafka.TopicCreator;
import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

import static java.util.Objects.requireNonNull;

/**
 * Checks that topics exist, and creates them as the connector does. Without
 * this check, the producer would block for a minute on a missing topic. Thread-safe.
 */
public final class Topics {

    private static final Logger LOG = LoggerFactory.getLogger(Topics.class);

    /** How long a problem is cached, since thousands of events can target the same missing topic. */
    private static final long CACHE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Admin admin;
    private final Options options;
    private final Map<String, Integer> partitions = new ConcurrentHashMap<>();
    private final Map<Destination, CachedProblem> problems = new ConcurrentHashMap<>();

    private record Destination(String topic, @Nullable Integer partition) {}

    private record CachedProblem(Optional<String> problem, long nanoTime) {}

    /**
     * The relay's own topics, and how topics are created.
     *
     * @param create whether to create missing topics
     * @param replicas the replication factor that the user chose, or 0
     * @param position the empty topic whose offsets carry the batch notes
     */
    public record Options(boolean create, int replicas, String deadLetter, String position) {}

    public Topics(Admin admin, Options options) {
        this.admin = admin;
        this.options = options;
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
                if (!options.create()) {
                    return Optional.of("topic " + topic + " does not exist, and topics.create is false");
                }
                create(topic);
                found = describe(topic);
            } else if (topic.equals(options.deadLetter())) {
                keepLetters(topic);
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
        Map<String, String> chosen =
                options.replicas() == 0 ? Map.of() : Map.of(TopicPlan.REPLICAS, String.valueOf(options.replicas()));
        TopicPlan.Kind kind = topic.equals(options.deadLetter()) ? TopicPlan.Kind.DEAD_LETTERS : TopicPlan.Kind.EVENTS;
        Map<String, String> defaults = topic.equals(options.position())
                ? Map.of(TopicPlan.PARTITIONS, "1")
                : TopicPlan.of(Map.of(), topic, kind).defaults();
        new TopicCreator(admin, TIMEOUT).create(new TopicPlan(topic, chosen, defaults));
    }

    /** A failure stops nothing, because the rows of dead letters are kept too. */
    private void keepLetters(String topic) throws InterruptedException {
        try {
            new LetterRetention(admin, TIMEOUT).keepForever(topic);
        } catch (ExecutionException e) {
            LOG.info("Cannot check the retention of dead-letter topic {}: {}", topic, e.getMessage());
        }
    }
}
