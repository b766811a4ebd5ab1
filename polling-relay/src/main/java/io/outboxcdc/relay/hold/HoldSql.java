package io.outboxcdc.relay.hold;

import io.outboxcdc.relay.database.ShardRows;

/**
 * The statements of {@link Holds}. The relay's entries in {@code outbox_held} have an empty {@code slot_name}. Their
 * {@code place} is the event's original seq, and a dead letter's {@code added_step} is the last operator decision that
 * predates it. A queue can outgrow its statistics in seconds, so OFFSET 0 pins each lookup to the intended index.
 */
final class HoldSql {

    /** The hash that identifies a key's queue. It uses SHA-256, because a server in FIPS mode rejects MD5. */
    private static final String KEY = "left(encode(sha256(convert_to(event.aggregate_id, 'UTF8')), 'hex'), 32)::uuid";

    private static final String ENTRIES = "{outbox_held} WHERE slot_name = '' AND removed_step IS NULL";

    /** Parameters: the number of shards, the shard. */
    private static final String OF_SHARD = "{outbox_shard_of}(aggregate_id, ?) = ?";

    /** Joins the ids in {@code given} to their outbox rows and, where they exist, their queue entries. */
    private static final String EVENTS = """
            event AS MATERIALIZED (
                SELECT given.*, event.*, (
                    SELECT min(entry) FROM (SELECT * FROM {outbox_held} WHERE event_id = given.id::text OFFSET 0) AS held
                    WHERE slot_name = '' AND hold_key = event.key) AS entry
                FROM given, LATERAL (
                    SELECT left(coalesce(aggregate_type, ''), 255) AS type, aggregate_id, %s AS key
                    FROM {outbox} AS event WHERE id = given.id AND seq = given.seq OFFSET 0) AS event)
            """.formatted(KEY);

    /** Creates or updates the queue entries in {@code wanted}. An existing entry keeps its position. */
    private static final String STORE = """
            stored AS (
                INSERT INTO {outbox_held} (slot_name, source_lsn, hold_key, aggregate_type, aggregate_id, place, event_id, reason, added_step)
                SELECT '', '', key, held_type, aggregate_id, seq, id, why, step FROM wanted WHERE entry IS NULL),
            changed AS (
                UPDATE {outbox_held} AS held SET aggregate_type = held_type, reason = why, added_step = step FROM wanted
                WHERE held.entry = wanted.entry AND held.entry = ANY (ARRAY(SELECT entry FROM wanted))
                    AND (aggregate_type, reason, added_step) IS DISTINCT FROM (held_type, why, step))
            """;

    static final String ANY = "SELECT FROM " + ENTRIES;

    static final String ANY_OF_SHARD = ANY + " AND " + OF_SHARD;

    static final String KEYS_WITH_FOLLOWERS =
            "SELECT DISTINCT hold_key FROM " + ENTRIES + " AND reason IS NULL AND " + OF_SHARD;

    /** Of the given ids and seqs, the ids whose key has no queue. */
    static final String FREE = """
            SELECT given.id FROM unnest(?::uuid[], ?::bigint[]) AS given (id, seq), LATERAL (
                SELECT %s AS key FROM {outbox} AS event WHERE id = given.id AND seq = given.seq OFFSET 0) AS event
            WHERE NOT EXISTS (SELECT FROM %s AND hold_key = key OFFSET 0)""".formatted(KEY, ENTRIES);

    /**
     * Queues the given rows, and returns their keys. A row with a dead letter's id and key is its redrive, and replaces
     * it.
     */
    static final String PARK = """
            WITH given AS (
                UPDATE {outbox} SET published_at = 'infinity' WHERE ctid = ANY (ARRAY(
                    SELECT (SELECT ctid FROM {outbox} WHERE id = arrival.id AND seq = arrival.seq)
                    FROM unnest(?::uuid[], ?::bigint[]) AS arrival (id, seq)))
                RETURNING id, seq), %s,
            wanted AS (SELECT *, type AS held_type, NULL::text AS why, 0 AS step FROM event), %s
            SELECT DISTINCT key FROM wanted""".formatted(EVENTS, STORE);

    /** Stores the entries of dead letters, and returns the keys that had no queue. */
    static final String HOLD = """
            WITH given AS (SELECT * FROM unnest(?::uuid[], ?::bigint[], ?::text[], ?::boolean[]) AS given (id, seq, why, any_type)), %s,
            wanted AS (
                SELECT *, CASE WHEN any_type THEN '' ELSE type END AS held_type,
                    (SELECT coalesce(max(decision + 0), 0) FROM {outbox_hold_decision} WHERE event_id = event.id::text) AS step
                FROM event), %s
            SELECT key FROM wanted WHERE entry IS NULL""".formatted(EVENTS, STORE);

    static final String OVER_LIMIT = """
            SELECT FROM (SELECT hold_key, slot_name FROM {outbox_held} WHERE reason IS NOT NULL OFFSET 0) AS letter
            WHERE slot_name = '' HAVING count(DISTINCT hold_key) > ?""";

    static final String DECIDED = """
            SELECT entry, hold_key, decision, new_event_id FROM {outbox_hold_decision} AS made,
                LATERAL (SELECT * FROM {outbox_held} WHERE event_id = made.event_id OFFSET 0) AS held
            WHERE made.source_lsn = '' AND slot_name = '' AND reason IS NOT NULL AND decision > added_step AND\s""" + OF_SHARD;

    /** Applies and deletes the operator's decisions, and returns their keys. */
    static final String DECIDE = """
            WITH decided AS MATERIALIZED (%s LIMIT 2000),
            applied AS (DELETE FROM {outbox_hold_decision} WHERE decision = ANY (ARRAY(SELECT decision FROM decided))),
            latest AS (SELECT DISTINCT ON (entry) * FROM decided ORDER BY entry, decision DESC),
            discarded AS (DELETE FROM {outbox_held} WHERE entry = ANY (ARRAY(SELECT entry FROM latest WHERE new_event_id IS NULL))),
            renamed AS (
                UPDATE {outbox_held} AS held SET event_id = (SELECT new_event_id FROM latest WHERE entry = held.entry)
                WHERE entry = ANY (ARRAY(SELECT entry FROM latest WHERE new_event_id IS NOT NULL)))
            SELECT hold_key FROM latest""".formatted(DECIDED);

    /**
     * The first entries of the given keys that no dead letter precedes. The recursion visits each aggregate type of a
     * key once, without reading its queue. Further parameters: the row limit, the blocked types and ids, and the row
     * limit twice more.
     */
    static final String READY = """
            SELECT ready.entry FROM unnest(?::uuid[]) AS due (key), LATERAL (
                WITH RECURSIVE queue AS (
                    (SELECT aggregate_type, aggregate_id FROM %1$s AND hold_key = key ORDER BY aggregate_type LIMIT 1)
                    UNION ALL
                    SELECT next.* FROM queue, LATERAL (
                        SELECT aggregate_type, aggregate_id FROM %1$s AND hold_key = key AND aggregate_type > queue.aggregate_type
                        ORDER BY aggregate_type LIMIT 1) AS next)
                SELECT entry FROM queue, LATERAL (
                    SELECT entry, place FROM %1$s AND hold_key = key AND aggregate_type = queue.aggregate_type AND place < (
                        SELECT coalesce(min(place), 9223372036854775807)
                        FROM (SELECT * FROM {outbox_held} WHERE hold_key = key AND reason IS NOT NULL OFFSET 0) AS letter
                        WHERE slot_name = '' AND aggregate_type IN ('', queue.aggregate_type))
                    ORDER BY place LIMIT ?) AS follower
                WHERE %2$s ORDER BY place LIMIT ?) AS ready
            LIMIT ?""".formatted(ENTRIES, ShardRows.NOT_BLOCKED);

    static final String KEYS = "SELECT DISTINCT hold_key FROM {outbox_held} WHERE entry = ANY (?::bigint[])";

    static final String IDS = "SELECT event_id FROM {outbox_held} WHERE entry = ANY (?::bigint[]) ORDER BY place";

    /** Of the given entries, drops those whose row was deleted, marked or given another key by hand, and returns their ids. */
    static final String DROP_ORPHANS = """
            DELETE FROM {outbox_held} AS held WHERE entry = ANY (?::bigint[]) AND NOT EXISTS (
                SELECT FROM {outbox} AS event
                WHERE id = held.event_id::uuid AND aggregate_id = held.aggregate_id AND coalesce(published_at, 'infinity') = 'infinity' OFFSET 0)
            RETURNING event_id""";

    static final String UNPARK =
            "UPDATE {outbox} SET published_at = NULL WHERE id = ANY (?::uuid[]) AND published_at = 'infinity'";

    static final String DROP_PUBLISHED = """
            DELETE FROM {outbox_held} WHERE entry = ANY (ARRAY(
                SELECT entry FROM unnest(?::text[]) AS id, LATERAL (SELECT * FROM {outbox_held} WHERE event_id = id OFFSET 0) AS held
                WHERE slot_name = '' AND reason IS NULL))""";

    private HoldSql() {}
}
