package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Reads topics and their limits from Kafka. When Kafka is unavailable or denies access, the last known values stay in effect and
 * routing continues. For use by one thread.
 */
public final class KafkaTopicCatalog implements TopicCatalog {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaTopicCatalog.class);

    /** Short, because the task may have a Kafka transaction open. */
    private static final int TIMEOUT_MILLIS = 3_000;

    private static final Duration LIMITS_TTL = Duration.ofSeconds(10);

    /** How often topic limits are refreshed. It leaves time for a request to finish before the cached limits expire. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(6);

    /** How long the list of topics is cached. It is short, because Connect creates a topic right after its first record is routed. */
    private static final Duration EXISTENCE_TTL = Duration.ofSeconds(1);

    /** A task that has written this many topics probably writes the others with the same prefix too. */
    private static final int TOPICS_BEFORE_PREFETCH = 2;

    private static final int MAX_PREFETCHED = 200;

    private record Cached<T>(T value, long expiresNanos) {

        Cached(T value, Duration ttl) {
            this(value, System.nanoTime() + ttl.toNanos());
        }

        boolean expired() {
            return System.nanoTime() - expiresNanos >= 0;
        }
    }

    private record Request(String topic, KafkaFuture<TopicDescription> description, KafkaFuture<Config> config) {

        @SuppressWarnings("FutureReturnValueIgnored") // the action reads the outcome
        void whenDone(Runnable action) {
            description.whenComplete((value, error) -> config.whenComplete((other, otherError) -> action.run()));
        }
    }

    private final Admin admin;
    private final boolean listsEventTopics;
    private final Supplier<Set<String>> written;
    private final Map<String, Cached<TopicLimits>> limits = new ConcurrentHashMap<>();
    private Cached<Set<String>> names = new Cached<>(Set.of(), Duration.ZERO);
    private final Map<String, Cached<Request>> prefetched = new HashMap<>();
    private final Set<String> readSinceRefresh = new HashSet<>();
    private long refreshedNanos = System.nanoTime();
    private volatile boolean warned;
    private volatile boolean denied;

    /** The caller closes the client. */
    public KafkaTopicCatalog(Admin admin, boolean listsEventTopics, Supplier<Set<String>> written) {
        this.admin = admin;
        this.listsEventTopics = listsEventTopics;
        this.written = written;
    }

    public KafkaTopicCatalog(Admin admin, boolean listsEventTopics) {
        this(admin, listsEventTopics, Set::of);
    }

    @Override
    public Set<String> written() {
        return written.get();
    }

    @Override
    public boolean listsEventTopics() {
        return listsEventTopics;
    }

    /** Renews the limits in the background when that is due, so that {@link #limits} need not wait. Call it before each batch is read. Never blocks. */
    public void refreshAhead() {
        readSinceRefresh.clear();
        if (System.nanoTime() - refreshedNanos < REFRESH_INTERVAL.toNanos()) {
            return;
        }
        refreshedNanos = System.nanoTime();
        forgetMissingTopics();
        Map<String, Cached<TopicLimits>> before = Map.copyOf(limits);
        for (Request request : request(List.copyOf(before.keySet()))) {
            Cached<TopicLimits> old = Objects.requireNonNull(before.get(request.topic));
            // Runs on the client's thread, and must not replace a newer answer.
            request.whenDone(() -> limits.replace(request.topic, old, updated(old.value, request)));
        }
    }

    @Override
    public Set<String> names() {
        if (names.expired()) {
            try {
                ListTopicsOptions options =
                        new ListTopicsOptions().listInternal(true).timeoutMs(TIMEOUT_MILLIS);
                names = new Cached<>(admin.listTopics(options).names().get(), EXISTENCE_TTL);
            } catch (ExecutionException | InterruptedException e) {
                failed(e);
                names = new Cached<>(names.value, LIMITS_TTL);
            }
        }
        return names.value;
    }

    @Override
    public TopicLimits limits(String topic) {
        Cached<TopicLimits> cached = limits.get(topic);
        if (cached == null) {
            return firstLimits(topic);
        }
        if (!cached.expired()) {
            return cached.value;
        }
        // One round trip for all topics in use, instead of one each.
        forgetMissingTopics();
        limits.put(topic, cached);
        read(List.copyOf(limits.keySet()));
        return lastKnown(topic);
    }

    @Override
    public TopicLimits freshLimits(String topic) {
        // One answer is newer than all rows of a batch, however many of them exceed the limits.
        if (readSinceRefresh.add(topic) || lastKnown(topic).equals(TopicLimits.UNKNOWN)) {
            read(List.of(topic));
        }
        return lastKnown(topic);
    }

    /**
     * Reads a topic's limits for the first time, and may prefetch those of other topics. A backlog over many topics would
     * otherwise spend its first transaction on one lookup after another.
     */
    private TopicLimits firstLimits(String topic) {
        prefetched.values().removeIf(Cached::expired);
        if (limits.size() >= TOPICS_BEFORE_PREFETCH && !prefetched.containsKey(topic)) {
            prefetchSiblings(topic);
        }
        Cached<Request> early = prefetched.remove(topic);
        if (early == null) {
            return freshLimits(topic);
        }
        limits.put(topic, updated(TopicLimits.UNKNOWN, early.value));
        return lastKnown(topic);
    }

    /**
     * Requests the limits of the other topics with the same prefix. An answer, or a denial, takes effect only once the task
     * writes that topic.
     */
    private void prefetchSiblings(String topic) {
        String prefix = topic.substring(0, topic.lastIndexOf('.') + 1);
        if (prefix.isEmpty() || !names.value.contains(topic)) {
            return;
        }
        List<String> siblings = names.value.stream()
                .filter(name -> name.startsWith(prefix) && !limits.containsKey(name))
                .toList();
        if (siblings.size() <= MAX_PREFETCHED) {
            request(siblings).forEach(request -> prefetched.put(request.topic, new Cached<>(request, EXISTENCE_TTL)));
        }
    }

    private void forgetMissingTopics() {
        prefetched.values().removeIf(Cached::expired);
        limits.values().removeIf(cached -> cached.expired() && cached.value.equals(TopicLimits.UNKNOWN));
    }

    private void read(List<String> topics) {
        request(topics).forEach(request -> limits.put(request.topic, updated(lastKnown(request.topic), request)));
    }

    private List<Request> request(List<String> topics) {
        Map<String, KafkaFuture<TopicDescription>> descriptions = admin.describeTopics(
                        topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MILLIS))
                .topicNameValues();
        List<ConfigResource> resources = topics.stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        return admin
                .describeConfigs(resources, new DescribeConfigsOptions().timeoutMs(TIMEOUT_MILLIS))
                .values()
                .entrySet()
                .stream()
                .map(config -> {
                    String topic = config.getKey().name();
                    return new Request(topic, Objects.requireNonNull(descriptions.get(topic)), config.getValue());
                })
                .toList();
    }

    private Cached<TopicLimits> updated(TopicLimits old, Request request) {
        TopicLimits known = old;
        try {
            // Apply the partition count first, so that it is kept if reading the configuration fails. A producer may
            // always describe its topic, but needs another ACL for the configuration.
            known = known.withPartitions(request.description.get().partitions().size());
            known = known.with(request.config.get());
        } catch (ExecutionException | InterruptedException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return new Cached<>(TopicLimits.UNKNOWN, EXISTENCE_TTL);
            }
            failed(e);
        }
        return new Cached<>(known, LIMITS_TTL);
    }

    private TopicLimits lastKnown(String topic) {
        Cached<TopicLimits> cached = limits.get(topic);
        return cached == null ? TopicLimits.UNKNOWN : cached.value;
    }

    /** Whether Kafka has refused to show a topic's settings. */
    public boolean wasDenied() {
        return denied;
    }

    private void failed(Exception e) {
        if (e.getCause() instanceof TopicAuthorizationException) {
            denied = true;
        }
        if (e instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        } else if (!warned) {
            warned = true;
            LOG.warn(
                    "Cannot read topic settings, so batches stay small, and a row that its topic rejects may fail a connector's task."
                            + " Check that Kafka is available and grants Describe and DescribeConfigs on the topics. Cause: {}",
                    e.getMessage());
        }
    }
}
