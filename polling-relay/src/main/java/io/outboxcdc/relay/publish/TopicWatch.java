package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.database.TopicRecord;
import io.outboxcdc.router.internal.connector.acks.Logs;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Notices that an event topic was deleted, by its id, or truncated, by its offsets, so that retention keeps the last copy of its
 * events. Thread-safe.
 */
public final class TopicWatch {

    private static final Logger LOG = LoggerFactory.getLogger(TopicWatch.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterCheck cluster;
    private final Logs logs;
    private volatile List<TopicRecord.Loss> losses = List.of();

    public TopicWatch(ClusterCheck cluster, Logs logs) {
        this.cluster = cluster;
        this.logs = logs;
    }

    /**
     * Records the topics of events that are about to be sent. Nothing is cached, because anyone can recreate a topic.
     *
     * @return the end offsets that Kafka has acknowledged in them so far
     * @throws KafkaException if Kafka is unavailable, or lacks one of them
     */
    public Map<TopicPartition, Long> record(Statements sql, List<TopicRecord.Route> routes) throws SQLException {
        TopicRecord record = new TopicRecord(sql);
        Set<String> unrecorded = record.unrecorded(routes);
        if (!unrecorded.isEmpty()) {
            record.add(routes, requireIds(sql, unrecorded));
        }
        return record.ends(routes.stream().map(TopicRecord.Route::topic).collect(Collectors.toSet()));
    }

    /**
     * Records the offsets of a batch. A record before an earlier end shows a truncation, which {@link #check} would miss once new
     * records have filled the partition.
     *
     * @param earlierEnds the result of {@link #record} for this batch
     */
    public void sent(Statements sql, Map<TopicPartition, Long> earlierEnds, AckedOffsets acked) throws SQLException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        acked.drain().forEach((partition, span) -> {
            starts.put(partition, span.start());
            ends.put(partition, span.end());
        });
        TopicRecord record = new TopicRecord(sql);
        record.markTruncated(below(starts, earlierEnds));
        record.advance(ends);
    }

    private Map<String, String> requireIds(Statements sql, Set<String> unrecorded) throws SQLException {
        Map<String, String> found = cluster.topicIds(sql, unrecorded);
        Map<String, String> ids = new HashMap<>();
        for (String topic : unrecorded) {
            String id = found.getOrDefault(topic, ClusterIds.MISSING);
            if (id.equals(ClusterIds.MISSING)) {
                throw new KafkaException("Topic " + topic + " is not available");
            }
            ids.put(topic, id);
        }
        return ids;
    }

    /**
     * Compares the recorded topics with Kafka's, and logs each loss once.
     *
     * @throws KafkaException if Kafka is unavailable; no row may then be deleted
     */
    public void check(Statements sql) throws SQLException {
        TopicRecord record = new TopicRecord(sql);
        List<Map.Entry<String, String>> entries = record.entries();
        Set<String> names = entries.stream().map(Map.Entry::getKey).collect(Collectors.toSet());
        record.compare(entries, cluster.topicIds(sql, names));
        Set<TopicPartition> unanswered = compareEnds(record, names);
        List<TopicRecord.Loss> current = record.losses();
        for (TopicRecord.Loss loss : current) {
            if (!losses.contains(loss)) {
                LOG.error(
                        "TOPIC_LOST: topic {} was deleted, recreated or truncated, or the relay may no longer describe it. Retention keeps"
                                + " the rows of its events. To publish them again, run outboxctl replay {}. To give them up, run: {}",
                        loss.topic(),
                        replayArguments(sql.table(), loss),
                        record.giveUp(loss.topic()));
            }
        }
        losses = current;
        if (!unanswered.isEmpty()) {
            throw new KafkaException("Kafka has not reported the end offsets of " + unanswered);
        }
    }

    /** Marks the topics that end before an acknowledged record. Returns the partitions for which Kafka did not answer. */
    private Set<TopicPartition> compareEnds(TopicRecord record, Set<String> topics) throws SQLException {
        Map<TopicPartition, Long> acked = record.ends(topics);
        Map<TopicPartition, Long> ends = new HashMap<>();
        logs.ends(acked.keySet(), TIMEOUT).forEach((partition, end) -> ends.put(partition, end.offset()));
        // A former leader can answer with a stale end.
        Set<TopicPartition> suspects = below(ends, acked);
        ends.keySet().removeAll(suspects);
        ends.putAll(logs.confirmedEnds(suspects, TIMEOUT));
        record.markTruncated(below(ends, acked));
        return acked.keySet().stream()
                .filter(partition -> !ends.containsKey(partition))
                .collect(Collectors.toSet());
    }

    private static Set<TopicPartition> below(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends) {
        return offsets.entrySet().stream()
                .filter(offset -> offset.getValue() < ends.getOrDefault(offset.getKey(), 0L))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** The number of lost topics at the last check. */
    public long lostTopics() {
        return losses.size();
    }

    /** Each loss has its own name, because a replay skips the rows that it has replayed under the same one. */
    private static String replayArguments(TableName table, TopicRecord.Loss loss) {
        return (table.equals(TableName.OUTBOX) ? "" : option("--table", table.sql()))
                + loss.types().stream()
                        .map(type -> option("--aggregate-type", type))
                        .collect(Collectors.joining())
                + "--name=lost-" + loss.epochMillis();
    }

    private static String option(String name, String value) {
        return name + "=" + ShellCommand.quoted(value.replaceAll("\\p{Cc}", "?")) + " ";
    }
}
