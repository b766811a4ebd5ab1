package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Adds dead letters and their <i>followers</i>, the later events of their aggregates, to the table {@code {held}}, in which
 * {@code place} orders them. Only the task's thread calls it, and each call is one transaction of the session.
 *
 * <p>Each row stores the unique, rising number of its record, its <i>step</i>, so that {@link HoldStartup} can undo what Kafka did not
 * commit. A released row stays in the table, with the step of its release as {@code removed_step}.
 */
record HoldLedger(HoldSession session, StoredSchemas schemas) {

    private static final String INSERT = """
            INSERT INTO {held} (slot_name, hold_key, aggregate_type, aggregate_id, event_id, source_lsn, place, added_step, reason, schema_id, change)
            """;

    /** Returns those keys of the followers under which a dead letter now has a redrive. */
    List<UUID> append(List<Arrival> followers) throws SQLException {
        return session.write(() -> {
            insertFollowers(followers);
            return new HeldRedrives(session).keysWithRedrives(followers);
        });
    }

    /** Returns the dead letter's key if it already has a redrive. */
    List<UUID> hold(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        return session.write(() -> {
            insert(List.of(letter), reason.name(), new String[0], new byte[0][]); // unnest pads these with NULL
            insertFollowers(followers);
            return new HeldRedrives(session).keysWithRedrives(List.of(letter));
        });
    }

    /** Turns a released event that the router rejected into a dead letter at its place. Each arrival has the step of its release. */
    void holdAgain(Arrival letter, DeadLetterReason reason, List<Arrival> followers) throws SQLException {
        session.write(() -> {
            // The copy is added at the step of the release, so that undoing the release also deletes it.
            // Its type can differ from the row's: it is empty if the reason casts doubt on the type.
            String copyAsLetter = INSERT + """
                    SELECT slot_name, hold_key, ? AS aggregate_type, aggregate_id, event_id, source_lsn, place, removed_step AS added_step,
                        ? AS reason, NULL, NULL
                    FROM {held} WHERE slot_name = {slot} AND removed_step = ?""";
            session.execute(copyAsLetter, letter.aggregate().type(), reason.name(), letter.step());
            return session.execute(
                    "UPDATE {held} SET removed_step = NULL WHERE slot_name = {slot} AND removed_step = ANY (?)",
                    followers.stream().mapToLong(Arrival::step).toArray());
        });
    }

    /** Records that Kafka has committed the steps up to this one, and deletes the rows that they removed. */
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

    /** Adds rows at the end of their queues. An empty reason is stored as NULL, which marks a follower. */
    private void insert(List<Arrival> arrivals, String reason, String[] schemaIds, byte[][] changes)
            throws SQLException {
        session.execute(
                INSERT + """
                SELECT {slot}, key, type, id, event, lsn, step AS place, step AS added_step, nullif(?, '') AS reason, schema_id, change
                FROM unnest(?::uuid[], ?::text[], ?::text[], ?::text[], ?::text[], ?::bigint[], ?::uuid[], ?::bytea[])
                    AS arrival (key, type, id, event, lsn, step, schema_id, change)""",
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

    static <T> String[] texts(List<T> items, Function<T, Object> part) {
        return items.stream().map(part).map(Object::toString).toArray(String[]::new);
    }
}
