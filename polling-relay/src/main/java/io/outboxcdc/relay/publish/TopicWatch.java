package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.database.TopicRecord;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Notices that an event topic was deleted, by its id, so that retention keeps the last copy of its events. Thread-safe. */
public final class TopicWatch {

    private static final Logger LOG = LoggerFactory.getLogger(TopicWatch.class);

    private final ClusterCheck cluster;
    private volatile List<TopicRecord.Loss> losses = List.of();

    public TopicWatch(ClusterCheck cluster) {
        this.cluster = cluster;
    }

    /**
     * Records the topics of events that are about to be sent. Nothing is cached, because anyone can recreate a topic.
     *
     * @throws KafkaException if Kafka is unavailable, or lacks one of them
     */
    public void record(Statements sql, List<TopicRecord.Route> routes) throws SQLException {
        TopicRecord record = new TopicRecord(sql);
        Set<String> unrecorded = record.unrecorded(routes);
        if (unrecorded.isEmpty()) {
            return;
        }
        Map<String, String> found = cluster.topicIds(sql, unrecorded);
        Map<String, String> ids = new HashMap<>();
        for (String topic : unrecorded) {
            String id = found.getOrDefault(topic, ClusterIds.MISSING);
            if (id.equals(ClusterIds.MISSING)) {
                throw new KafkaException("Topic " + topic + " is not available");
            }
            ids.put(topic, id);
        }
        record.add(routes, ids);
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
        List<TopicRecord.Loss> current = record.compare(entries, cluster.topicIds(sql, names));
        for (TopicRecord.Loss loss : current) {
            if (!losses.contains(loss)) {
                LOG.error(
                        "TOPIC_LOST: topic {} was deleted or recreated, or the relay may no longer describe it. Retention keeps"
                                + " the rows of its events. To publish them again, run outboxctl replay {}. To give them up, run: {}",
                        loss.topic(),
                        replayArguments(sql.table(), loss),
                        record.giveUp(loss.topic()));
            }
        }
        losses = current;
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
