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
 * The topics that events go to, made as the shipped connector's {@code topic.creation.*} makes them. A topic that is not
 * there is found out here, since the producer would wait a minute for it. Thread-safe.
 */
public final class Topics {

    /** So long a problem is taken for unchanged: thousands of events may be meant for a topic that is not there. */
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Map<String, String> KEPT_FOR_EVER = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    private final Admin admin;
    private final boolean create;
    private final Map<String, NewTopic> special;
    private final Map<String, Integer> partitions = new ConcurrentHashMap<>();
    private final Map<Place, Answer> problems = new ConcurrentHashMap<>();

    private record Place(String topic, @Nullable Integer partition) {}

    private record Answer(Optional<String> problem, long nanoTime) {}

    /**
     * Asks over this client.
     *
     * @param create     whether topics are made that are not there
     * @param deadLetter the topic of dead letters: one partition, kept for ever
     * @param position   the topic that notes of batches belong to: one partition, always empty
     */
    public Topics(Admin admin, boolean create, String deadLetter, String position) {
        this.admin = admin;
        this.create = create;
        this.special = Map.of(
                deadLetter,
                new NewTopic(deadLetter, Optional.of(1), Optional.empty()).configs(KEPT_FOR_EVER),
                position,
                new NewTopic(position, Optional.of(1), Optional.empty()));
    }

    /**
     * Sees to it that a topic is there.
     *
     * @param partition the one that is wanted, if a certain one is
     * @return what is against it; empty when the record can be sent
     * @throws KafkaException if Kafka does not answer
     */
    public Optional<String> problem(String topic, @Nullable Integer partition) {
        Integer known = partitions.get(topic);
        if (known != null && (partition == null || partition < known)) {
            return Optional.empty();
        }
        Place place = new Place(topic, partition);
        Answer last = problems.get(place);
        if (last != null && System.nanoTime() - last.nanoTime() < REMEMBERED_NANOS) {
            return last.problem();
        }
        Optional<String> problem = look(topic, partition);
        if (problem.isPresent()) {
            problems.put(place, new Answer(problem, System.nanoTime()));
        } else {
            problems.remove(place);
        }
        return problem;
    }

    /**
     * Has every topic looked for again. To be called when Kafka did not take a batch: somebody may have deleted a topic, and the
     * producer would wait for it, time and again.
     */
    public void forget() {
        partitions.clear();
        problems.clear();
    }

    private Optional<String> look(String topic, @Nullable Integer partition) {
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
