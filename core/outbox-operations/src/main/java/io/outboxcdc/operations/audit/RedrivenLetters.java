package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.topic.EventTopics;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Excludes redriven dead letters from the audit. After a redrive, which commits its journal entry together with the new row, only
 * a new record proves that row's delivery.
 */
record RedrivenLetters(Connection connection, List<TableId> outboxes, EventTopics topics, Window window) {

    private static final String REDRIVEN =
            "SELECT letter_fingerprint FROM %s WHERE letter_fingerprint = ANY (?) AND state = 'redriven' AND event_id <> '' AND %s < %s";

    /** The batch without the letters that were redriven before the window's end. */
    List<ConsumerRecord<byte[], byte[]>> removeFrom(List<ConsumerRecord<byte[], byte[]>> batch) throws SQLException {
        Object[] letters = batch.stream()
                .filter(topics::isDeadLetter)
                .map(letter -> new DeadLetter(letter).fingerprint())
                .toArray();
        if (letters.length == 0) {
            return batch;
        }
        Set<UUID> redriven = new HashSet<>();
        for (TableId outbox : outboxes) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, outbox);
            if (journal.exists() && new CatalogReader(connection).isReadable(journal.table())) {
                redriven.addAll(Sql.list(
                        connection,
                        REDRIVEN.formatted(
                                journal.table().sql(),
                                window.rowXid(),
                                window.end().xid()),
                        row -> row.getObject(1, UUID.class),
                        connection.createArrayOf("uuid", letters)));
            }
        }
        return batch.stream()
                .filter(record ->
                        !topics.isDeadLetter(record) || !redriven.contains(new DeadLetter(record).fingerprint()))
                .toList();
    }
}
