package io.outboxcdc.cli.deadletters;

import io.outboxcdc.admin.deadletter.DeadLetterReader;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.OutboxTables;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.cli.topics.EventTopics;
import io.outboxcdc.cli.verify.VerifyProgress;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** The open connections of one command, and the pipeline that it works on. */
record LetterSource(
        Connection connection,
        TopicScanner kafka,
        OutboxTables outbox,
        List<MappedTable> tables,
        EventTopics topics,
        VerifyProgress progress) {

    List<TableId> tableIds() {
        return tables.stream().map(MappedTable::id).toList();
    }

    void scan(boolean includeResolved, TopicScanner.Batches<DeadLetterReader.Entry> batches) throws SQLException {
        AtomicLong read = new AtomicLong();
        new DeadLetterReader(kafka).scan(connection, tableIds(), topics.deadLetters(), includeResolved, batch -> {
            batches.accept(batch);
            progress.say(read.addAndGet(batch.size()) + " dead letters read");
        });
    }

    /** Shown with an empty result, whose cause may be a wrong table or topic. */
    String scope() {
        return "of " + tableIds().stream().map(TableId::toString).collect(Collectors.joining(", ")) + " in "
                + String.join(", ", topics.deadLetters());
    }

    long execute(String sql, String... values) throws SQLException {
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
