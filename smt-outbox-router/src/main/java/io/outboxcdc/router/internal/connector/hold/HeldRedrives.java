package io.outboxcdc.router.internal.connector.hold;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Moves a <i>redrive</i>, a later row of {@code {held}} with a dead letter's key and event id, to that dead letter's place in the queue.
 * A row with a {@code reason} is a dead letter, and {@code entry} is the primary key. The task's thread calls it in a transaction.
 */
record HeldRedrives(HoldSession session) {

    /** The unresolved dead letters of the keys. OFFSET 0 makes the planner use the small indexes, not the one of all held events. */
    static final String WITH_LETTER = """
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

    List<UUID> keysWithRedrives(List<Arrival> arrivals) throws SQLException {
        String[] keys =
                HoldLedger.texts(arrivals, arrival -> arrival.aggregate().key());
        return session.list(WITH_REDRIVE + "SELECT hold_key FROM redrive", Map.of("keys", keys), HoldSession.KEY);
    }

    /** Marks both rows of each pair as removed and inserts a copy of the redrive, all at {@code step}, so that one undo reverts it. */
    void replaceLetters(String[] keys, long step) throws SQLException {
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
}
