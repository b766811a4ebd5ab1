package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.LARGE_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.LETTER_SCAN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RETENTION_MARK;

/** The table {@code <outbox>_kept_row}, by which retention spares the rows of unresolved dead letters. Needs the owner's privileges. */
public record KeptRows(Connection connection, TableName outbox) {
    private static final String SAVE_OFFSET =
            "INSERT INTO %s VALUES (?, ?, ?) ON CONFLICT (topic_id, record_partition) DO UPDATE SET next_offset = excluded.next_offset";

    private static final String MARK_CHECKED =
            "UPDATE %s SET checked_for = checked_for || ?::text, changed_at = now() WHERE changed_at < ?::timestamptz AND ? <> ALL (checked_for)";

    /**
     * The outbox's kept-row table. Empty if it does not exist, this role may not delete from it, or the connector would route its
     * rows as events.
     */
    public static Optional<KeptRows> of(Connection connection, TableName outbox, Optional<Pipeline> connector)
            throws SQLException {
        StoredTable stored = OutboxStore.probe(connection, outbox, KEPT_ROW);
        TableName table = new TableName(stored.home().schema(), KEPT_ROW.nameBeside(outbox));
        boolean usable = stored.allows("DELETE")
                && !(connector.map(pipeline -> pipeline.isOutbox(table)).orElse(true)
                        && Sql.isTrue(
                                connection,
                                "SELECT count(*) > 0 FROM pg_publication_tables WHERE schemaname = ? AND tablename = ?",
                                table.schema(),
                                table.table()));
        return usable ? Optional.of(new KeptRows(connection, outbox)) : Optional.empty();
    }

    public String table() throws SQLException {
        return KEPT_ROW.sql(connection, outbox);
    }

    /** Keeps the rows whose ids a query returns. */
    public void keep(String ids, Object... values) throws SQLException {
        Sql.execute(connection, "SELECT " + related("keep_rows") + "(ARRAY(" + ids + "))", values);
    }

    /**
     * Ends the protection of these rows. Call it in the transaction that resolves their dead letters. A redriven row is then a
     * new row, which retention keeps until the slots have confirmed it, and a publisher that rejects it again records that first.
     */
    public void release(String ids) throws SQLException {
        Sql.execute(connection, "DELETE FROM " + table() + " WHERE event_id IN (" + ids + ")");
    }

    /** As {@link #release(String)}, but a row that is kept for one of {@code exceptSlots} stays protected for that slot. */
    public void release(String ids, List<String> exceptSlots) throws SQLException {
        if (exceptSlots.isEmpty()) {
            release(ids);
            return;
        }
        Sql.execute(
                connection,
                "UPDATE " + table()
                        + " SET kept_for = ARRAY(SELECT unnest(kept_for) INTERSECT SELECT unnest(?::text[])) WHERE event_id IN ("
                        + ids + ")",
                (Object) exceptSlots.toArray(String[]::new));
        release("SELECT event_id FROM " + table() + " WHERE kept_for = '{}'");
    }

    /**
     * Scans the dead letters that have arrived since the last call and protects their rows, in case their publisher did not. If
     * the scan provably covers all of the connector's dead letters, it also releases the rows that were kept only as a
     * precaution.
     */
    public void update(Map<?, ?> client, Collection<String> topics, Optional<Pipeline> connector) throws SQLException {
        OutboxStore store = OutboxStore.open(connection, outbox);
        if (!store.table(LETTER_SCAN).exists()) {
            return;
        }
        List<String> slots = connector.flatMap(Pipeline::slot).stream().toList();
        Optional<Misdirection> wrong = PipelineIdentity.ofKafka(connection, slots, List.of(outbox), client);
        if (wrong.isPresent()) {
            throw new KafkaException(wrong.get().message());
        }
        if (store.table(RETENTION_MARK).has("column_versions")) {
            // Record column changes first, because a scan releases only the entries that precede it.
            Sql.execute(connection, "SELECT " + store.home().sql("look_at_columns") + "()");
        }
        String start = Sql.text(connection, "SELECT clock_timestamp()::text");
        try (TopicScanner kafka = new TopicScanner(client);
                TopicScanner uncommitted = TopicScanner.headersOnly(client, true)) {
            // An open transaction hides the letters after it.
            Map<TopicPartition, Long> ends =
                    uncommitted.partitionRanges(uncommitted.partitions(topics::contains)).stream()
                            .collect(Collectors.toMap(TopicScanner.Range::partition, TopicScanner.Range::end));
            boolean complete = true;
            for (TopicScanner.Range range : kafka.ranges(topics)) {
                read(kafka, range);
                complete &= range.end() >= ends.getOrDefault(range.partition(), 0L);
            }
            Optional<String> slot = connector
                    .filter(pipeline -> sendsLettersOnlyTo(pipeline, topics, kafka.topics()))
                    .flatMap(Pipeline::slot)
                    .map(name -> Shard.of(name).base());
            if (complete && slot.isPresent()) {
                Sql.execute(
                        connection, MARK_CHECKED.formatted(store.home().sql(LARGE_ROW)), slot.get(), start, slot.get());
            }
        }
    }

    /**
     * Whether these topics provably contain all of the pipeline's dead letters. A missing topic means that there are no letters,
     * unless this is another cluster or a transform renames the topic.
     */
    private boolean sendsLettersOnlyTo(Pipeline pipeline, Collection<String> topics, Set<String> existing) {
        return pipeline.isOutbox(outbox)
                && pipeline.routers().stream()
                        .noneMatch(router -> router.options().isReference("dead.letter.topic"))
                && (existing.containsAll(topics)
                        || (pipeline.settings().list("transforms").size()
                                        == pipeline.routers().size()
                                && existing.stream().anyMatch(pipeline::writes)));
    }

    private void read(TopicScanner kafka, TopicScanner.Range range) throws SQLException {
        int partition = range.partition().partition();
        long next = Sql.number(
                connection,
                "SELECT coalesce(max(next_offset), 0) FROM " + LETTER_SCAN.sql(connection, outbox)
                        + " WHERE topic_id = ? AND record_partition = ?",
                range.topicId(),
                partition);
        LetterOwners owners = LetterOwners.read(connection, List.of(outbox));
        kafka.read(range.from(next), records -> {
            List<DeadLetter> letters = new ForeignLetters(connection, List.of(outbox))
                    .without(records.stream().map(DeadLetter::new).toList(), table -> {}).stream()
                            .filter(letter ->
                                    owners.of(letter).isPresent() && letter.id().indexOf(0) < 0)
                            .toList();
            Set<UUID> resolved = DeadLetterJournal.of(connection, outbox)
                    .resolutions(letters)
                    .keySet();
            keep("SELECT unnest(?::text[])", (Object) letters.stream()
                    .filter(letter -> !resolved.contains(letter.fingerprint()))
                    .map(DeadLetter::id)
                    .toArray(String[]::new));
        });
        if (range.end() != next) {
            Sql.execute(
                    connection,
                    SAVE_OFFSET.formatted(LETTER_SCAN.sql(connection, outbox)),
                    range.topicId(),
                    partition,
                    range.end());
        }
    }

    private String related(String suffix) throws SQLException {
        return OutboxStore.locate(connection, outbox).sql(suffix);
    }
}
