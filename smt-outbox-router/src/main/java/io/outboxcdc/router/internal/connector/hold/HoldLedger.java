package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Stores dead letters and their <i>followers</i>, the later events of their aggregates, in the table {@code {held}}, and releases
 * followers in pages. A row with a {@code reason} is a dead letter, {@code place} orders the rows, and {@code entry} is the primary
 * key. A <i>redrive</i>, a later row with a dead letter's key and event id, takes that dead letter's place. Only the task's thread
 * calls this, and each call is one transaction of the session.
 *
 * <p>Each row stores the unique, rising number of its record, its <i>step</i>, so that {@link HoldStartup} can undo what Kafka did not
 * commit. A released row stays in the table, with the step of its release as {@code removed_step}.
 */
record HoldLedger(HoldSession session, StoredSchemas schemas) {

    private static final String INSERT = """
            INSERT INTO {held} (slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, place, added_step, reason, schema_id, change)
            """;

    /** The unresolved dead letters of the keys. OFFSET 0 makes the planner use the small indexes, not the one of all held events. */
    private static final String WITH_LETTER = """
            WITH letter AS MATERIALIZED (
                SELECT * FROM (SELECT * FROM {held} WHERE hold_key = ANY (:keys::uuid[]) AND reason IS NOT NULL OFFSET 0) AS of_key
                WHERE slot_name = {slot} AND removed_step IS NULL)
            """;

    /** Pairs the first dead letter of each event id with its first redrive. The aggregate type may differ, as the correction. */
    private static final String WITH_REDRIVE = WITH_LETTER + """
            , redrive AS (
                SELECT DISTINCT ON (letter.hold_key, letter.event_id) letter.entry AS letter_entry, letter.place AS letter_place, later.*
                FROM letter, LATERAL (SELECT * FROM {held} WHERE event_id = nullif(letter.event_id, '') OFFSET 0) AS later
                WHERE (later.slot_name, later.hold_key) = ({slot}, letter.hold_key) AND later.place > letter.place
                  AND later.reason IS NULL AND later.removed_step IS NULL
                ORDER BY letter.hold_key, letter.event_id, letter.place, later.place)
            """;

    private static final int MAX_ROWS = 2_000;

    private static final int MAX_BYTES = 4 << 20;

    /** The oldest rows before their aggregate's first dead letter, so all are followers. An empty type blocks every type of its key. */
    private static final String WITH_READY = WITH_LETTER + """
            , ready AS (
                SELECT follower.* FROM unnest(:keys::uuid[], :types::text[]) AS due (key, type), LATERAL (
                    SELECT entry, place, octet_length(change) AS bytes FROM {held} AS held
                    WHERE (hold_key, slot_name, aggregate_type) = (due.key, {slot}, due.type) AND removed_step IS NULL AND held.place < (
                        SELECT coalesce(min(letter.place), 9223372036854775807) FROM letter
                        WHERE letter.hold_key = due.key AND letter.aggregate_type IN (due.type, ''))
                    ORDER BY held.place LIMIT %1$s) AS follower
                ORDER BY follower.place LIMIT %1$s)
            """.formatted(MAX_ROWS);

    /** Numbers the ready rows, and marks and returns those that start within the byte limit. */
    private static final String RELEASE = WITH_READY + """
            , page AS (SELECT entry, row_number() OVER w AS nth, sum(bytes) OVER w - bytes AS bytes_before FROM ready WINDOW w AS (ORDER BY place, entry))
            , released AS (
                UPDATE {held} AS held SET removed_step = :step + nth FROM page
                WHERE held.entry = page.entry AND bytes_before < %s RETURNING nth, hold_key, aggregate_type, schema_id, change)
            SELECT hold_key, aggregate_type, schema_id, change FROM released ORDER BY nth""".formatted(MAX_BYTES);

    private static final String EMPTIED = """
            SELECT key, type FROM unnest(:keys::uuid[], :types::text[]) AS due (key, type) WHERE NOT EXISTS (
                SELECT FROM {held} WHERE (hold_key, slot_name, aggregate_type) = (key, {slot}, type) AND removed_step IS NULL OFFSET 0)""";

    record Letter(Arrival arrival, DeadLetterReason reason) {}

    /** If the page is {@code full}, more followers may be ready. The {@code emptied} aggregates no longer have rows that wait. */
    record Page(List<Follower> followers, boolean full, List<Aggregate> emptied) {}

    /** {@code columns} are the router's settings when the event was held; 0.3.0 did not store them. */
    record Follower(SourceRecord record, Aggregate aggregate, Optional<Settings.Columns> columns, int bytes) {}

    /** Adds events of the stream, and returns those of their keys under which a dead letter now has a redrive. */
    List<UUID> append(List<Letter> letters, List<Arrival> followers) throws SQLException {
        List<Arrival> arrivals = new ArrayList<>(followers);
        letters.forEach(letter -> arrivals.add(letter.arrival));
        // A dead letter has neither of the first two, and a follower has no reason.
        String[] schemaIds = new String[arrivals.size()];
        byte[][] changes = new byte[followers.size()][];
        String[] reasons = new String[arrivals.size()];
        for (int i = 0; i < letters.size(); i++) {
            reasons[followers.size() + i] = letters.get(i).reason.name();
        }
        return session.write(() -> {
            for (int i = 0; i < followers.size(); i++) {
                schemaIds[i] = schemas.store(followers.get(i).record().valueSchema());
                changes[i] = StoredChange.write(followers.get(i).record());
            }
            insert(arrivals, reasons, schemaIds, changes);
            String[] keys = texts(arrivals, arrival -> arrival.aggregate().key());
            return session.list(WITH_REDRIVE + "SELECT hold_key FROM redrive", Map.of("keys", keys), HoldSession.KEY);
        });
    }

    /** Turns released events that the router rejected into dead letters at their places. Each arrival has the step of its release. */
    void holdAgain(List<Letter> letters, List<Arrival> followers) throws SQLException {
        // A copy is added at the step of the release, so that undoing the release also deletes it.
        String copyAsLetters = INSERT + """
                SELECT slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, place, step AS added_step, why, NULL, NULL
                FROM unnest(?::bigint[], ?::text[]) AS letter (step, why),
                    LATERAL (SELECT * FROM {held} WHERE removed_step = step OFFSET 0) AS released
                WHERE slot_name = {slot}""";
        session.write(() -> {
            session.execute(
                    copyAsLetters, texts(letters, letter -> letter.arrival.step()), texts(letters, Letter::reason));
            return session.execute(
                    "UPDATE {held} SET removed_step = NULL WHERE slot_name = {slot} AND removed_step = ANY (?)",
                    followers.stream().mapToLong(Arrival::step).toArray());
        });
    }

    /** Replaces redriven dead letters at {@code step}, and commits. The caller must give the nth follower the step {@code step + n}. */
    Page release(List<Aggregate> due, long step, SourceRecord offsetSource) throws SQLException {
        String[] keys = texts(due, Aggregate::key);
        Map<String, ?> values = Map.of("keys", keys, "types", texts(due, Aggregate::type), "step", step);
        return session.write(() -> {
            replaceLetters(keys, step);
            List<Follower> followers = session.list(RELEASE, values, row -> follower(row, offsetSource));
            long bytes = followers.stream().mapToLong(Follower::bytes).sum();
            boolean full = followers.size() == MAX_ROWS || bytes >= MAX_BYTES;
            return new Page(followers, full, session.list(EMPTIED, values, HoldSession.AGGREGATE));
        });
    }

    private Follower follower(ResultSet row, SourceRecord offsetSource) throws SQLException {
        StoredLayout layout = schemas.read(row.getString(3));
        byte[] change = row.getBytes(4);
        SourceRecord record = StoredChange.read(change, layout.schema(), offsetSource, System.currentTimeMillis());
        return new Follower(record, HoldSession.AGGREGATE.map(row), layout.columns(), change.length);
    }

    /** Marks both rows of each pair as removed and inserts a copy of the redrive, all at {@code step}, so that one undo reverts it. */
    private void replaceLetters(String[] keys, long step) throws SQLException {
        String replace = WITH_REDRIVE + """
                , removed AS (UPDATE {held} SET removed_step = :step WHERE entry = ANY (ARRAY(SELECT unnest(ARRAY[letter_entry, entry]) FROM redrive)))
                INSERT INTO {held} (slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, place, added_step, schema_id, change)
                SELECT slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, letter_place, :step, schema_id, change
                FROM redrive RETURNING hold_key""";
        // Dead letters with the same event id each need a redrive of their own, and a pass replaces only the first.
        List<UUID> replaced;
        do {
            replaced = session.list(replace, Map.of("keys", keys, "step", step), HoldSession.KEY);
        } while (!replaced.isEmpty());
    }

    /** Records that Kafka has committed the steps up to this one, and deletes the rows that they removed. */
    void purge(long committed) throws SQLException {
        session.fenced(() -> {
            session.execute("UPDATE {hold_reader} SET committed_step = ? WHERE slot_name = {slot}", committed);
            return session.execute("DELETE FROM {held} WHERE slot_name = {slot} AND removed_step <= ?", committed);
        });
    }

    /** Adds rows at the end of their queues. unnest pads a shorter array with NULL. */
    private void insert(List<Arrival> arrivals, String[] reasons, String[] schemaIds, byte[][] changes)
            throws SQLException {
        session.execute(
                INSERT + """
                SELECT {slot}, key, type, id, event, lsn, step AS place, step AS added_step, reason, schema_id, change
                FROM unnest(?::uuid[], ?::text[], ?::text[], ?::text[], ?::text[], ?::bigint[], ?::text[], ?::uuid[], ?::bytea[])
                    AS arrival (key, type, id, event, lsn, step, reason, schema_id, change)""",
                texts(arrivals, arrival -> arrival.aggregate().key()),
                texts(arrivals, arrival -> arrival.aggregate().type()),
                texts(arrivals, arrival -> Aggregate.text(arrival.event().key())),
                texts(arrivals, arrival -> Aggregate.text(arrival.event().id())),
                texts(arrivals, arrival -> arrival.event().source().lsn().orElse("")),
                arrivals.stream().mapToLong(Arrival::step).toArray(),
                reasons,
                schemaIds,
                changes);
    }

    static <T> String[] texts(List<T> items, Function<T, Object> part) {
        return items.stream().map(part).map(Object::toString).toArray(String[]::new);
    }
}
