package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.ProgressLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads a pipeline's event and dead-letter topics. Use an instance briefly, because it does not forget deleted partitions. */
public final class KafkaTopicLog implements TopicLog {

    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final TopicScanner kafka;
    private final Duration transactionWait;
    private final ProgressLog progress;
    private final Set<TopicPartition> partitions = new LinkedHashSet<>();
    private EventTopics searched;
    private long records;

    public KafkaTopicLog(Map<String, String> client, Pipeline pipeline) {
        this(ContentDigest.scanner(client, false), EventTopics.of(pipeline));
    }

    /** Closing the log closes the scanner. */
    public KafkaTopicLog(TopicScanner kafka, EventTopics topics) {
        this(kafka, topics, TRANSACTION_WAIT, new ProgressLog(new PrintWriter(Writer.nullWriter())));
    }

    public KafkaTopicLog(TopicScanner kafka, EventTopics topics, Duration transactionWait, ProgressLog progress) {
        this.kafka = kafka;
        this.searched = topics;
        this.transactionWait = transactionWait;
        this.progress = progress;
    }

    @Override
    public Set<String> topics() {
        return kafka.topics();
    }

    @Override
    public Set<String> offline() {
        return kafka.offlineTopics();
    }

    /** Whether ACLs deny describing the topic. Listings omit such a topic without an error. */
    @Override
    public boolean isHidden(String topic) {
        try {
            kafka.admin().describeTopics(List.of(topic)).allTopicNames().get();
            return false;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicAuthorizationException) {
                return true;
            }
            if (e.getCause() instanceof UnknownTopicOrPartitionException
                    || e.getCause() instanceof InvalidTopicException) {
                return false;
            }
            throw new CannotVerifyException("Cannot describe topic " + topic + ": " + e.getCause(), e);
        }
    }

    @Override
    public List<Range> ranges() throws InterruptedException {
        awaitTransactions(topic -> true);
        return kafka.ranges(names());
    }

    @Override
    public void awaitTransactions(Predicate<String> awaited) throws InterruptedException {
        Set<TopicPartition> open = outlastingTransactions(awaited);
        if (!open.isEmpty()) {
            throw new CannotVerifyException(
                    "a producer's transaction is open in " + open.iterator().next()
                            + " and hides later records; if it does not end, run kafka-transactions.sh find-hanging");
        }
    }

    @Override
    public List<Range> ranges(Set<String> names) {
        return kafka.ranges(names);
    }

    @Override
    public List<Range> since(List<Range> ranges, Instant time) {
        Map<TopicPartition, OffsetAndTimestamp> firsts =
                kafka.firstSince(ranges.stream().map(Range::partition).toList(), time.toEpochMilli());
        return ranges.stream()
                .map(range -> {
                    OffsetAndTimestamp first = firsts.get(range.partition());
                    return range.from(first == null ? range.end() : first.offset());
                })
                .toList();
    }

    @Override
    public Map<String, Config> configs(Set<String> names) throws InterruptedException {
        return KafkaClients.permittedTopicConfigs(kafka.admin(), names);
    }

    @Override
    public Map<TopicPartition, Instant> oldest(Set<TopicPartition> partitions) {
        Map<TopicPartition, Instant> times = new HashMap<>();
        kafka.firstSince(partitions, 0)
                .forEach((partition, first) -> times.put(partition, Instant.ofEpochMilli(first.timestamp())));
        return times;
    }

    @Override
    public void read(List<Range> ranges, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches)
            throws SQLException {
        kafka.read(ranges, batches);
    }

    @Override
    public void close() {
        kafka.close();
    }

    /** Discovers the partitions, and returns their readable end offsets. */
    Map<TopicPartition, Long> ends() {
        findPartitions();
        return offsets(Range::end);
    }

    /** Waits for the producer transactions that are open now in the matching topics. Returns the partitions in which one still hides records. */
    Set<TopicPartition> outlastingTransactions(Predicate<String> awaited) throws InterruptedException {
        // A topic may have been created since the last listing.
        findPartitions();
        List<TopicPartition> waitedFor = partitionsOf(awaited);
        Map<TopicPartition, Long> written = written(waitedFor);
        return Poll.until(() -> stillHidden(waitedFor, written), Set::isEmpty, transactionWait, PAUSE);
    }

    private Set<TopicPartition> stillHidden(List<TopicPartition> waitedFor, Map<TopicPartition, Long> written) {
        Map<TopicPartition, Long> readable =
                kafka.partitionRanges(waitedFor).stream().collect(Collectors.toMap(Range::partition, Range::end));
        Set<TopicPartition> open = written.entrySet().stream()
                .filter(each -> readable.getOrDefault(each.getKey(), Long.MAX_VALUE) < each.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (!open.isEmpty()) {
            progress.say("waiting for open transactions in " + open);
        }
        return open;
    }

    Map<TopicPartition, Long> beginnings() {
        return offsets(Range::start);
    }

    /** Reads the known partitions of some topics to their current ends, from a record time and offsets, or from the beginning. */
    void read(
            Predicate<String> topics,
            Optional<Instant> since,
            Map<TopicPartition, Long> offsets,
            TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches)
            throws SQLException {
        List<Range> ranges = kafka.partitionRanges(partitionsOf(topics)).stream()
                .map(range -> range.from(offsets.getOrDefault(range.partition(), 0L)))
                .toList();
        kafka.read(since.map(time -> since(ranges, time)).orElse(ranges), batch -> {
            batches.accept(batch);
            batch.forEach(record -> progress.count("records read", ++records));
        });
    }

    Set<String> names() {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    long records() {
        return records;
    }

    EventTopics searched() {
        return searched;
    }

    /** Also reads these topics from now on. */
    void include(EventTopics more) {
        searched = more;
    }

    private void findPartitions() {
        partitions.addAll(kafka.partitions(searched::contains));
    }

    private List<TopicPartition> partitionsOf(Predicate<String> topics) {
        return partitions.stream().filter(each -> topics.test(each.topic())).toList();
    }

    private Map<TopicPartition, Long> offsets(Function<Range, Long> bound) {
        return kafka.partitionRanges(List.copyOf(partitions)).stream()
                .collect(Collectors.toMap(Range::partition, bound));
    }

    private Map<TopicPartition, Long> written(List<TopicPartition> awaited) throws InterruptedException {
        if (awaited.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        try {
            kafka.admin()
                    .listOffsets(awaited.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest())))
                    .all()
                    .get()
                    .forEach((partition, last) -> ends.put(partition, last.offset()));
            return Map.copyOf(ends);
        } catch (ExecutionException e) {
            List<String> offline = awaited.stream()
                    .map(TopicPartition::topic)
                    .distinct()
                    .filter(offline()::contains)
                    .toList();
            throw new CannotVerifyException(
                    "Cannot read the end offsets of the topics: "
                            + (offline.isEmpty()
                                    ? e.getCause()
                                    : "a partition of " + String.join(", ", offline) + " has no leader"),
                    e);
        }
    }
}
