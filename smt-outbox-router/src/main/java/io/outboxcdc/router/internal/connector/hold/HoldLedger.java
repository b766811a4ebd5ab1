package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

import java.sql.SQLException;
import java.util.ArrayList;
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

    record Letter(Arrival arrival, DeadLetterReason reason) {}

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
            return new HeldRedrives(session).keysWithRedrives(arrivals);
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
