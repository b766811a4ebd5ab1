package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Settings;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Releases <i>followers</i>, the events that wait in {@code {held}} after a dead letter, in pages. A released row is only marked with
 * its record's rising number, its <i>step</i>, so that the release can be undone. Only the task's thread calls it.
 */
record HeldPages(HoldSession session, StoredSchemas schemas) {

    private static final int MAX_ROWS = 2_000;
    private static final int MAX_BYTES = 4 << 20;

    /** The oldest rows before their aggregate's first dead letter, so all are followers. An empty type blocks every type of its key. */
    private static final String WITH_READY = HeldRedrives.WITH_LETTER + """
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

    /** If the page is {@code full}, more followers may be ready. The {@code emptied} aggregates no longer have rows that wait. */
    record Page(List<Follower> followers, boolean full, List<Aggregate> emptied) {}

    /** {@code columns} are the router's settings when the event was held; 0.3.0 did not store them. */
    record Follower(SourceRecord record, Aggregate aggregate, Optional<Settings.Columns> columns, int bytes) {}

    /** Replaces redriven dead letters at {@code step}, and commits. The caller must give the nth follower the step {@code step + n}. */
    Page release(List<Aggregate> due, long step, SourceRecord offsetSource) throws SQLException {
        String[] keys = HoldLedger.texts(due, Aggregate::key);
        Map<String, ?> values = Map.of("keys", keys, "types", HoldLedger.texts(due, Aggregate::type), "step", step);
        return session.write(() -> {
            new HeldRedrives(session).replaceLetters(keys, step);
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
}
