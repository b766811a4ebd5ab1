package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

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

    public List<TableName> tableIds() {
        return MappedTable.ids(tables);
    }

    /** Returns the other tables whose letters were skipped. */
    public List<String> scan(boolean includeResolved, TopicScanner.Batches<DeadLetterReader.Entry> batches)
            throws SQLException {
        AtomicLong read = new AtomicLong();
        DeadLetterReader reader = new DeadLetterReader(kafka);
        // The dead letter of a logical message is assigned to the first outbox, so use the default table if the
        // pipeline has none.
        List<TableName> outboxes = tables.isEmpty() ? List.of(TableName.OUTBOX) : tableIds();
        reader.scan(connection, outboxes, topics.deadLetters(), includeResolved, batch -> {
            batches.accept(batch);
            progress.say(Words.count(read.addAndGet(batch.size()), "dead letter") + " read");
        });
        return reader.otherTables();
    }

    /** Describes what was searched. It is shown with an empty result, whose cause may be a wrong table or topic. */
    public String scope() {
        String outboxes = tableIds().stream().map(TableName::unquoted).collect(Collectors.joining(", ", "of ", " "));
        return (tables.isEmpty() ? "" : outboxes) + "in " + String.join(", ", topics.deadLetters());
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
