package io.outboxcdc.cli.deadletters;

import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.admin.deadletter.DeadLetterReader;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.tables.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** All unresolved letters, in the temporary table {@code letter}, and the writes to their journals. */
final class StagedLetters {

    /** {@code target} numbers the outbox. {@code event} is the id, or the position of a letter without one. */
    private static final String CREATE = """
            CREATE TEMPORARY TABLE letter (target int, topic_id text, record_partition int, record_offset bigint, record_millis bigint,
                letter_fingerprint uuid, event_id text, reason text, event text, selected boolean,
                aggregate_type text, aggregate_id text, record_key text, body text)""";

    private static final String COLUMNS =
            "topic_id, record_partition, record_offset, record_millis, letter_fingerprint, event_id, reason";

    private static final String RESOLVE = """
            UPDATE %s AS journal SET state = ?, resolved_at = now(), resolved_by = session_user FROM letter
            WHERE (journal.topic_id, journal.record_partition, journal.record_offset) = (letter.topic_id, letter.record_partition, letter.record_offset)
                AND (letter.target, letter.event) IN (%s)""";

    private final LetterSource source;
    private final List<TableId> journals = new ArrayList<>();

    StagedLetters(LetterSource source) {
        this.source = source;
    }

    /**
     * Locks out other redrives and discards, reads the letters, and prints and returns how many are selected.
     *
     * @param body what to keep of a selected letter's row; may be empty
     */
    long load(LetterSelection selection, BiFunction<DeadLetter, LetterRow, String> body, CommandOutput output)
            throws SQLException, InterruptedException {
        Sql.lockSession(source.connection(), "deadletters");
        source.execute(CREATE);
        source.scan(
                false,
                batch -> source.insert(
                        "INSERT INTO letter VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, ''))",
                        batch.stream()
                                .map(entry -> values(entry, selection.matches(entry.letter()), body))
                                .toList()));
        source.execute("CREATE INDEX ON letter USING hash (event); ANALYZE letter");
        // The letters of one event are resolved together.
        source.execute(
                "UPDATE letter SET selected = true WHERE NOT selected AND (target, event) IN (SELECT target, event FROM letter WHERE selected)");
        Map<String, Long> reasons =
                Sql.counts(source.connection(), "SELECT reason, count(*) FROM letter WHERE selected GROUP BY 1");
        long selected = reasons.values().stream().mapToLong(Long::longValue).sum();
        output.put("selected", selected);
        output.put("reasons", reasons);
        output.say("Selected %s of %s unresolved dead letters %s."
                .formatted(selected, Sql.number(source.connection(), "SELECT count(*) FROM letter"), source.scope()));
        reasons.forEach((reason, count) -> output.say("  " + reason + ": " + count));
        return selected;
    }

    /** Adds all staged letters to the journals, unselected ones too, because readers rely on a journal having no gaps. */
    void journal() throws SQLException {
        for (String target : Sql.texts(source.connection(), "SELECT DISTINCT target FROM letter")) {
            TableId journal = JournalTable.ensure(source, source.tableIds().get(Integer.parseInt(target)));
            source.execute(
                    "INSERT INTO %1$s (%2$s) SELECT %2$s FROM letter WHERE target = %3$s ON CONFLICT DO NOTHING; ANALYZE %1$s"
                            .formatted(journal.sql(), COLUMNS, target));
            journals.add(journal);
        }
    }

    /** Resolves the letters of the events that a query for {@code (target, event)} returns. */
    void resolve(String state, String events) throws SQLException {
        for (TableId journal : journals) {
            source.execute(RESOLVE.formatted(journal.sql(), events), state);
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
                PublishedEvents.key(record),
                selected ? body.apply(letter, row) : "");
    }
}
