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
 * The queues of held events: each key's dead letters, and the later events (followers) that wait for them. Each change records
 * its sequence number (step) and destroys nothing, so that it can be undone. Methods that return keys return those that may now
 * have followers to release.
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

    private static final String REJECT_AGAIN = INSERT + """
            SELECT slot_name, hold_key, ?, aggregate_id, event_id, source_lsn, place, removed_step, ?, NULL, NULL
            FROM {held} WHERE slot_name = {slot} AND removed_step = ?""";

    /**
     * Selects the dead letters. OFFSET 0 makes the planner use the small indexes, and not one that lists every follower of the
     * key.
     */
    private static final String LETTERS = """
            WITH letter AS MATERIALIZED (
                SELECT * FROM (SELECT * FROM {held} WHERE hold_key = ANY (?::uuid[]) AND reason IS NOT NULL OFFSET 0) AS of_key
                WHERE slot_name = {slot} AND removed_step IS NULL)
            """;

    /** Finds the redrives: waiting events that have the id of a dead letter. */
    private static final String REDRIVES = LETTERS + """
            , redrive AS (
                SELECT DISTINCT ON (letter.hold_key, letter.event_id) letter.entry AS letter, letter.place AS letter_place, copy.*
                FROM letter, LATERAL (SELECT * FROM {held} WHERE event_id = nullif(letter.event_id, '') OFFSET 0) AS copy
                WHERE (copy.slot_name, copy.hold_key) = ({slot}, letter.hold_key) AND copy.place > letter.place
                  AND copy.reason IS NULL AND copy.removed_step IS NULL
                ORDER BY letter.hold_key, letter.event_id, letter.place, copy.place)
            """;

    private static final String REPLACE_LETTERS = REDRIVES + """
            , replaced AS (UPDATE {held} SET removed_step = ? WHERE entry = ANY (ARRAY(SELECT unnest(ARRAY[letter, entry]) FROM redrive)))
            """ + INSERT + """
            SELECT slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, letter_place, ?, NULL, schema_id, change
            FROM redrive RETURNING hold_key""";

    /**
     * Selects the first waiting events that no dead letter precedes. Each is marked as removed at the step that its record will
     * get.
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

    /**
     * Released followers.
     *
     * @param full whether more may be ready
     * @param emptied the aggregates that no longer have waiting events
     */
    record Page(List<Follower> followers, boolean full, List<Aggregate> emptied) {}

    /** {@code columns} are the router's settings when the event was held; 0.3.0 did not store them. */
    record Follower(SourceRecord record, Aggregate aggregate, Optional<Settings.Columns> columns, int bytes) {}

    private final HoldSession session;
    private final StoredSchemas schemas;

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
            return redriven(followers);
        });
    }

    List<UUID> hold(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        return session.write(() -> {
            insert(List.of(letter), reason.name(), new String[0], new byte[0][]);
            insertFollowers(followers);
            return redriven(List.of(letter));
        });
    }

    /**
     * Turns a released event that was rejected into a dead letter at the same queue position, and holds the events released after
     * it again.
     */
    void holdAgain(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        session.write(() -> {
            session.execute(REJECT_AGAIN, letter.aggregate().type(), reason.name(), letter.step());
            return session.execute(
                    "UPDATE {held} SET removed_step = NULL WHERE slot_name = {slot} AND removed_step = ANY (?)",
                    followers.stream().mapToLong(Arrival::step).toArray());
        });
    }

    /**
     * Replaces dead letters with their redrives, and releases the next page of waiting events. The replacement is recorded as
     * change number {@code step}, and each released event takes one of the following numbers.
     */
    Page release(List<Aggregate> due, long step, SourceRecord position) throws SQLException {
        Object keys = texts(due, Aggregate::key);
        Object types = texts(due, Aggregate::type);
        return session.write(() -> {
            boolean replaced;
            do {
                replaced = !keys(session, REPLACE_LETTERS, keys, step, step).isEmpty();
            } while (replaced);
            List<Follower> followers = session.list(RELEASE, row -> follower(row, position), keys, keys, types, step);
            long bytes = followers.stream().mapToLong(Follower::bytes).sum();
            return new Page(
                    followers,
                    followers.size() == PAGE_ROWS || bytes >= PAGE_BYTES,
                    session.list(EMPTIED, HoldLedger::aggregate, keys, types));
        });
    }

    private Follower follower(ResultSet row, SourceRecord position) throws SQLException {
        StoredLayout layout = schemas.read(row.getString(3));
        byte[] change = row.getBytes(4);
        return new Follower(
                StoredChange.read(change, layout.schema(), position, System.currentTimeMillis()),
                aggregate(row),
                layout.columns(),
                change.length);
    }

    List<UUID> applyDecisions() throws SQLException {
        // A fenced transaction writes WAL, so check first whether there is anything to do.
        boolean any = session.transaction(() -> session.exists(
                "SELECT FROM {held} AS held," + DECIDED + "AND new_event_id IS DISTINCT FROM held.event_id"));
        return any ? session.fenced(() -> decide(session)) : List.of();
    }

    /** Applies the operator's decisions in the current transaction. */
    static List<UUID> decide(HoldSession session) throws SQLException {
        List<UUID> due = new ArrayList<>(keys(
                session, "DELETE FROM {held} AS held USING" + DECIDED + "AND new_event_id IS NULL RETURNING hold_key"));
        due.addAll(keys(
                session,
                "UPDATE {held} AS held SET event_id = new_event_id FROM" + DECIDED
                        + "AND new_event_id <> held.event_id RETURNING hold_key"));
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

    private List<UUID> redriven(List<Arrival> arrivals) throws SQLException {
        return keys(
                session,
                REDRIVES + "SELECT hold_key FROM redrive",
                texts(arrivals, arrival -> arrival.aggregate().key()));
    }

    private static List<UUID> keys(HoldSession session, String sql, Object... parameters) throws SQLException {
        return session.list(sql, row -> row.getObject(1, UUID.class), parameters);
    }

    /** Maps the items to a text array, typed as {@code Object} so that varargs pass it as one SQL parameter. */
    private static <T> Object texts(List<T> items, Function<T, Object> part) {
        return items.stream().map(part).map(Object::toString).toArray(String[]::new);
    }
}
