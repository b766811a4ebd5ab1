package io.outboxcdc.operations.redrive;

import io.outboxcdc.admin.deadletter.DeadLetterReader;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.KafkaTopicLog;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** The open connections of one command, and the pipeline that it works on. */
public record LetterSource(
        Connection connection,
        TopicScanner kafka,
        OutboxTables outbox,
        List<MappedTable> tables,
        EventTopics topics,
        ProgressLog progress) {

    public List<TableId> tableIds() {
        return tables.stream().map(MappedTable::id).toList();
    }

    public void scan(boolean includeResolved, TopicScanner.Batches<DeadLetterReader.Entry> batches)
            throws SQLException {
        AtomicLong read = new AtomicLong();
        new DeadLetterReader(kafka).scan(connection, tableIds(), topics.deadLetters(), includeResolved, batch -> {
            batches.accept(batch);
            progress.say(read.addAndGet(batch.size()) + " dead letters read");
        });
    }

    /** Describes what was searched. It is shown with an empty result, whose cause may be a wrong table or topic. */
    public String scope() {
        return "of " + tableIds().stream().map(TableId::toString).collect(Collectors.joining(", ")) + " in "
                + String.join(", ", topics.deadLetters());
    }

    TopicLog log() {
        return new KafkaTopicLog(kafka, topics);
    }

    long execute(String sql, Object... values) throws SQLException {
        return Sql.execute(connection, sql, values);
    }

    /** Runs a statement once per row of parameters. PostgreSQL text cannot hold NUL, which a record can. */
    void insert(String sql, List<List<Object>> rows) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            for (List<Object> row : rows) {
                for (int i = 0; i < row.size(); i++) {
                    insert.setObject(i + 1, row.get(i) instanceof String text ? text.replace("\0", "\\0") : row.get(i));
                }
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }
}
