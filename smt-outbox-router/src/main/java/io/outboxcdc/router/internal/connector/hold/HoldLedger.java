package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Stores the queues of held events in the table {@code {held}}. Only the task's thread calls it, and each call commits its changes.
 *
 * <p>A queue has the rows of one {@code hold_key} (a digest of the aggregate id), ordered by {@code place}. A row with a
 * {@code reason} is a dead letter. Any other is a <i>follower</i>, which waits for the earlier dead letters whose
 * {@code aggregate_type} is its own or empty. Methods that return keys return those that may now have followers to release.
 *
 * <p>Each record has a rising number, its <i>step</i>. Holding and releasing run in {@link HoldSession#write} and delete nothing. They
 * record the step in {@code added_step} or {@code removed_step}, so that {@link HoldStartup} can undo what Kafka did not commit.
 * Purges and the operator's decisions are final. No offset depends on them, so {@link HoldSession#fenced} suffices.
 */
final class HoldLedger {

    private static final int PAGE_ROWS = 2_000;
    private static final int PAGE_BYTES = 4 << 20;

    private static final String INSERT = """
            INSERT INTO {held} (slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, place, added_step, reason, schema_id, change)
            """;

    private static final String APPEND = INSERT + """
            SELECT {slot}, key, type, id, event, lsn, step, step, nullif(?, ''), schema_id, change
            FROM unnest(?::uuid[], ?::text[], ?::text[], ?::text[], ?::text[], ?::bigint[], ?::uuid[], ?::bytea[])
                AS arrival (key, type, id, event, lsn, step, schema_id, change)""";

    /** Copies a released row as a dead letter of the same step, so that undoing the release also deletes the copy. */
    private static final String COPY_AS_LETTER = INSERT + """
            SELECT slot_name, hold_key, ?, aggregate_id, event_id, source_lsn, place, removed_step, ?, NULL, NULL
            FROM {held} WHERE slot_name = {slot} AND removed_step = ?""";

    /** The dead letters of the given keys. OFFSET 0 makes the planner use the small indexes, not the one of all followers. */
    private static final String LETTERS = """
            WITH letter AS MATERIALIZED (
                SELECT * FROM (SELECT * FROM {held} WHERE hold_key = ANY (?::uuid[]) AND reason IS NOT NULL OFFSET 0) AS of_key
                WHERE slot_name = {slot} AND removed_step IS NULL)
            """;

    /** Finds the redrives: followers with a dead letter's event id. Their type is ignored, because it may be the correction. */
    private static final String REDRIVES = LETTERS + """
            , redrive AS (
                SELECT DISTINCT ON (letter.hold_key, letter.event_id) letter.entry AS letter_entry, letter.place AS letter_place, copy.*
                FROM letter, LATERAL (SELECT * FROM {held} WHERE event_id = nullif(letter.event_id, '') OFFSET 0) AS copy
                WHERE (copy.slot_name, copy.hold_key) = ({slot}, letter.hold_key) AND copy.place > letter.place
                  AND copy.reason IS NULL AND copy.removed_step IS NULL
                ORDER BY letter.hold_key, letter.event_id, letter.place, copy.place)
            """;

    /** Marks each dead letter and its redrive as removed, and copies the redrive to the letter's place. Takes keys, step, step. */
    private static final String REPLACE_LETTERS = REDRIVES + """
            , replaced AS (UPDATE {held} SET removed_step = ? WHERE entry = ANY (ARRAY(SELECT unnest(ARRAY[letter_entry, entry]) FROM redrive)))
            """ + INSERT + """
            SELECT slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, letter_place, ?, NULL, schema_id, change
            FROM redrive RETURNING hold_key""";

    /**
     * Selects the first followers that no dead letter precedes, and marks each as removed at the step that its record will get. It
     * takes the keys for {@link #LETTERS}, the keys and types of the aggregates, and the last step used.
     */
    private static final String RELEASE = LETTERS + """
            , next AS (
                SELECT follower.* FROM unnest(?::uuid[], ?::text[]) AS due (key, type), LATERAL (
                    SELECT entry, place, octet_length(change) AS bytes FROM {held}
                    WHERE (hold_key, slot_name, aggregate_type) = (key, {slot}, type) AND removed_step IS NULL AND place < (
                        SELECT coalesce(min(place), 9223372036854775807) FROM letter WHERE hold_key = key AND aggregate_type IN (type, ''))
                    ORDER BY place LIMIT %1$s) AS follower
                ORDER BY place LIMIT %1$s),
            page AS (SELECT entry, row_number() OVER w AS nth, sum(bytes) OVER w - bytes AS bytes_before FROM next WINDOW w AS (ORDER BY place, entry)),
            released AS (
                UPDATE {held} AS held SET removed_step = ? + nth FROM page
                WHERE held.entry = page.entry AND bytes_before < %2$s RETURNING nth, hold_key, aggregate_type, schema_id, change)
            SELECT hold_key, aggregate_type, schema_id, change FROM released ORDER BY nth""".formatted(PAGE_ROWS, PAGE_BYTES);

    private static final String EMPTIED = """
            SELECT key, type FROM unnest(?::uuid[], ?::text[]) AS due (key, type) WHERE NOT EXISTS (
                SELECT FROM {held} WHERE (hold_key, slot_name, aggregate_type) = (key, {slot}, type) AND removed_step IS NULL OFFSET 0)""";

    /**
     * Joins dead letters to the operator's decisions. Applying a decision never has to be undone, because the decision is kept
     * and applies again if the stream repeats the dead letter.
     */
    private static final String DECIDED = """
             {hold_decision} AS decision
            WHERE slot_name = {slot} AND reason IS NOT NULL AND removed_step IS NULL
              AND (held.event_id, held.source_lsn) = (decision.event_id, decision.source_lsn)
            """;

    /** If the page is {@code full}, more followers may be ready. The {@code emptied} aggregates no longer have rows that wait. */
    record Page(List<Follower> followers, boolean full, List<Aggregate> emptied) {}

    /** {@code columns} are the router's settings when the event was held; 0.3.0 did not store them. */
    record Follower(SourceRecord record, Aggregate aggregate, Optional<Settings.Columns> columns, int bytes) {}

    private final HoldSession session;
    private final StoredSchemas schemas; // a cache, and the only state in memory

    HoldLedger(HoldSession session, Settings.Columns columns) {
        this.session = session;
        this.schemas = new StoredSchemas(session, columns);
    }

    static Aggregate aggregate(ResultSet row) throws SQLException {
        return new Aggregate(row.getObject(1, UUID.class), row.getString(2));
    }

    List<UUID> append(List<Arrival> followers) throws SQLException {
        return session.write(() -> {
            insertFollowers(followers);
            return keysWithRedrives(followers);
        });
    }

    List<UUID> hold(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        return session.write(() -> {
            insert(List.of(letter), reason.name(), new String[0], new byte[0][]); // unnest pads these with NULL
            insertFollowers(followers);
            return keysWithRedrives(List.of(letter));
        });
    }

    /** Turns a released event that was rejected into a dead letter at its place, and reverts the release of its followers. */
    void holdAgain(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        session.write(() -> {
            // The dead letter's type can differ from the row's: it is empty if the reason casts doubt on the type.
            session.execute(COPY_AS_LETTER, letter.aggregate().type(), reason.name(), letter.step());
            return session.execute(
                    "UPDATE {held} SET removed_step = NULL WHERE slot_name = {slot} AND removed_step = ANY (?)",
                    followers.stream().mapToLong(Arrival::step).toArray());
        });
    }

    /** Replaces dead letters with their redrives at {@code step}, and releases a page of followers at the steps after it. */
    Page release(List<Aggregate> due, long step, SourceRecord offsetSource) throws SQLException {
        Object keys = texts(due, Aggregate::key);
        Object types = texts(due, Aggregate::type);
        return session.write(() -> {
            // Several dead letters can have one event id, and each pass replaces only the first of them.
            List<UUID> replaced;
            do {
                replaced = queryKeys(session, REPLACE_LETTERS, keys, step, step);
            } while (!replaced.isEmpty());
            List<Follower> followers =
                    session.list(RELEASE, row -> follower(row, offsetSource), keys, keys, types, step);
            long bytes = followers.stream().mapToLong(Follower::bytes).sum();
            return new Page(
                    followers,
                    followers.size() == PAGE_ROWS || bytes >= PAGE_BYTES,
                    session.list(EMPTIED, HoldLedger::aggregate, keys, types));
        });
    }

    private Follower follower(ResultSet row, SourceRecord offsetSource) throws SQLException {
        StoredLayout layout = schemas.read(row.getString(3));
        byte[] change = row.getBytes(4);
        return new Follower(
                StoredChange.read(change, layout.schema(), offsetSource, System.currentTimeMillis()),
                aggregate(row),
                layout.columns(),
                change.length);
    }

    List<UUID> applyDecisions() throws SQLException {
        // A fenced transaction writes WAL, so check first whether there is anything to do.
        boolean any = session.transaction(() -> session.exists(
                "SELECT FROM {held} AS held," + DECIDED + "AND new_event_id IS DISTINCT FROM held.event_id"));
        return any ? session.fenced(() -> applyDecisionsIn(session)) : List.of();
    }

    /** Deletes discarded dead letters, and gives the others the id under which they were redriven. The caller commits. */
    static List<UUID> applyDecisionsIn(HoldSession session) throws SQLException {
        String discard = "DELETE FROM {held} AS held USING" + DECIDED + "AND new_event_id IS NULL RETURNING hold_key";
        String changeId = "UPDATE {held} AS held SET event_id = new_event_id FROM" + DECIDED
                + "AND new_event_id <> held.event_id RETURNING hold_key";
        List<UUID> due = new ArrayList<>(queryKeys(session, discard));
        due.addAll(queryKeys(session, changeId));
        return due;
    }

    /** Finalizes the steps that Kafka has committed. */
    void purge(long committed) throws SQLException {
        session.fenced(() -> {
            session.execute("UPDATE {hold_reader} SET committed_step = ? WHERE slot_name = {slot}", committed);
            return session.execute("DELETE FROM {held} WHERE slot_name = {slot} AND removed_step <= ?", committed);
        });
    }

    private void insertFollowers(List<Arrival> followers) throws SQLException {
        if (followers.isEmpty()) {
            return;
        }
        String[] schemaIds = new String[followers.size()];
        byte[][] changes = new byte[followers.size()][];
        for (int i = 0; i < followers.size(); i++) {
            schemaIds[i] = schemas.store(followers.get(i).record().valueSchema());
            changes[i] = StoredChange.write(followers.get(i).record());
        }
        insert(followers, "", schemaIds, changes);
    }

    private void insert(List<Arrival> arrivals, String reason, String[] schemaIds, byte[][] changes)
            throws SQLException {
        session.execute(
                APPEND,
                reason,
                texts(arrivals, arrival -> arrival.aggregate().key()),
                texts(arrivals, arrival -> arrival.aggregate().type()),
                texts(arrivals, arrival -> Aggregate.text(arrival.event().key())),
                texts(arrivals, arrival -> Aggregate.text(arrival.event().id())),
                texts(arrivals, arrival -> arrival.event().source().lsn().orElse("")),
                arrivals.stream().mapToLong(Arrival::step).toArray(),
                schemaIds,
                changes);
    }

    private List<UUID> keysWithRedrives(List<Arrival> arrivals) throws SQLException {
        Object keys = texts(arrivals, arrival -> arrival.aggregate().key());
        return queryKeys(session, REDRIVES + "SELECT hold_key FROM redrive", keys);
    }

    private static List<UUID> queryKeys(HoldSession session, String sql, Object... parameters) throws SQLException {
        return session.list(sql, row -> row.getObject(1, UUID.class), parameters);
    }

    /** Maps the items to a text array, typed as {@code Object} so that varargs pass it as one SQL parameter. */
    private static <T> Object texts(List<T> items, Function<T, Object> part) {
        return items.stream().map(part).map(Object::toString).toArray(String[]::new);
    }
}
