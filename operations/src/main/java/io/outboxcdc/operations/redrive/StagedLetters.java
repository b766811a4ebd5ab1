package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.deadletter.KeptRows;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** All unresolved letters, in the temporary table {@code letter}, and the writes to their journals. */
public final class StagedLetters {

    /** {@code target} numbers the outbox. {@code event} is the id, or the position of a letter without one. */
    private static final String CREATE = """
            CREATE TEMPORARY TABLE letter (target int, topic_id text, record_partition int, record_offset bigint, record_millis bigint,
                letter_fingerprint uuid, event_id text, reason text, event text, selected boolean,
                aggregate_type text, aggregate_id text, record_key text, body text, source_lsn text, key_omitted boolean)""";

    private static final String COLUMNS =
            "topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason";

    private static final String RESOLVE = """
            UPDATE %s AS journal SET state = ?, resolved_at = now(), resolved_by = session_user FROM letter
            WHERE (journal.topic_id, journal.record_partition, journal.record_offset) = (letter.topic_id, letter.record_partition, letter.record_offset)
                AND (letter.target, letter.event) IN (%s)""";

    private static final String RESTORE_KEYS = """
            UPDATE letter SET aggregate_id = found.key, record_key = encode(convert_to(found.key, 'UTF8'), 'hex')
            FROM (SELECT %s AS id, coalesce(%s, '') AS key FROM %s AS event WHERE %s) AS found
            WHERE %s AND found.id = event_id""";

    /** The selected letters by reason, and the number of all unresolved ones. */
    public record Selected(Map<String, Long> reasons, long unresolved) {

        public long count() {
            return reasons.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private final LetterSource source;
    private final List<TableName> journals = new ArrayList<>();
    private final Map<String, KeptRows> keptByTarget = new HashMap<>();
    private final Map<String, List<String>> unregisteredByTarget = new HashMap<>();

    public StagedLetters(LetterSource source) {
        this.source = source;
    }

    /**
     * Locks out other redrives and discards, and reads the letters.
     *
     * @param body what to keep of a selected letter's row; may be empty
     */
    Selected load(Predicate<DeadLetter> selection, BiFunction<DeadLetter, LetterRow, String> body)
            throws SQLException, InterruptedException {
        AdvisoryLock.DEAD_LETTERS.acquire(source.connection());
        source.execute(CREATE);
        source.scan(
                false,
                batch -> source.insert(
                        "INSERT INTO letter VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, ''), ?, ?)",
                        batch.stream()
                                .map(entry -> values(entry, selection.test(entry.letter()), body))
                                .toList()));
        source.execute("CREATE INDEX ON letter USING hash (event); ANALYZE letter");
        restoreKeys();
        // The letters of one event are resolved together.
        source.execute(
                "UPDATE letter SET selected = true WHERE NOT selected AND (target, event) IN (SELECT target, event FROM letter WHERE selected)");
        Map<String, Long> reasons =
                Sql.counts(source.connection(), "SELECT reason, count(*) FROM letter WHERE selected GROUP BY 1");
        return new Selected(reasons, Sql.number(source.connection(), "SELECT count(*) FROM letter"));
    }

    /** The order of a redrive depends on the keys, so those that letters omit are taken from the rows. */
    private void restoreKeys() throws SQLException {
        for (String target : Sql.texts(source.connection(), "SELECT DISTINCT target FROM letter WHERE key_omitted")) {
            MappedTable table = source.tables().get(Integer.parseInt(target));
            String omitting = "key_omitted AND event_id <> '' AND target = " + target;
            source.execute(RESTORE_KEYS.formatted(
                    table.idText(),
                    table.text(ColumnRole.KEY),
                    table.id().sql(),
                    table.idAmong("SELECT event_id FROM letter WHERE " + omitting),
                    omitting));
        }
    }

    public Selected planDiscard(Predicate<DeadLetter> selection) throws SQLException, InterruptedException {
        return load(selection, (letter, row) -> "");
    }

    /**
     * Fails if another pipeline reads the outbox. The journal, the kept rows and the hold decisions belong to the outbox, so a
     * discard cannot be limited to one of its pipelines.
     */
    public void requireNoOtherPipeline() throws SQLException {
        Set<String> others = new OtherPipelines(source).slots();
        if (!others.isEmpty()) {
            throw new OperationException(
                    "SHARED_OUTBOX: A discard applies to every pipeline of this outbox, so it would also give these events up for slot "
                            + String.join(", ", others)
                            + ". Redrive the dead letters that those pipelines need, then pass --all-pipelines. Nothing was changed.");
        }
    }

    /** Resolves the selected letters without publishing their events. */
    public void applyDiscard() throws SQLException {
        SqlTransactions.begin(source.connection());
        journal();
        resolve("discarded", "SELECT target, event FROM letter WHERE selected");
        source.connection().commit();
    }

    /** Adds all staged letters to the journals, unselected ones too, because readers rely on a journal having no gaps. */
    void journal() throws SQLException {
        for (String target : Sql.texts(source.connection(), "SELECT DISTINCT target FROM letter")) {
            TableName outbox = source.tableIds().get(Integer.parseInt(target));
            TableName journal = JournalTable.ensure(source, outbox);
            source.execute(
                    "INSERT INTO %1$s (%2$s) SELECT %2$s FROM letter WHERE target = %3$s ON CONFLICT DO NOTHING; ANALYZE %1$s"
                            .formatted(journal.sql(), COLUMNS, target));
            JournalTable.shareIds(source, outbox, journal);
            journals.add(journal);
            Optional<KeptRows> kept =
                    KeptRows.of(source.connection(), outbox, source.outbox().connector());
            if (kept.isPresent()) {
                kept.get()
                        .keep("SELECT event_id FROM letter WHERE target = " + target + " EXCEPT SELECT event_id FROM "
                                + kept.get().table());
                keptByTarget.put(target, kept.get());
                unregisteredByTarget.put(target, new OtherPipelines(source).unregistered(outbox));
            }
        }
    }

    /** Resolves the letters of the events that a query for {@code (target, event)} returns. */
    void resolve(String state, String events) throws SQLException {
        HeldLetters.of(source).resolve(state, events);
        for (TableName journal : journals) {
            source.execute(RESOLVE.formatted(journal.sql(), events), state);
        }
        for (Map.Entry<String, KeptRows> kept : keptByTarget.entrySet()) {
            kept.getValue()
                    .release(
                            "SELECT event FROM (" + events + ") AS resolved WHERE target = " + kept.getKey(),
                            state.equals("redriven")
                                    ? unregisteredByTarget.getOrDefault(kept.getKey(), List.of())
                                    : List.of());
        }
    }

    private List<Object> values(
            DeadLetterReader.Entry entry, boolean selected, BiFunction<DeadLetter, LetterRow, String> body) {
        int target = source.tableIds().indexOf(entry.outbox());
        DeadLetter letter = entry.letter();
        ConsumerRecord<?, ?> record = letter.record();
        LetterRow row = LetterRow.of(letter, source.tables().get(target));
        return List.of(
                target,
                entry.topicId(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                letter.fingerprint(),
                letter.id(),
                letter.reason(),
                letter.id().isEmpty() ? letter.position() : letter.id(),
                selected,
                row.text(ColumnRole.AGGREGATE_TYPE),
                row.text(ColumnRole.KEY),
                SentRecords.key(record),
                selected ? body.apply(letter, row) : "",
                RecordText.header(record.headers(), "outbox.source.lsn").orElse(""),
                row.omits(ColumnRole.KEY));
    }
}
