package io.outboxcdc.router.internal.connector.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.ListPosition;
import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A recovery list, reached through the functions of {@code sql/runtime/recovery_list.sql}. */
record StoredList(String id, long table) {

    /**
     * A listed row.
     *
     * @param target its outbox's index in {@link #outboxes}
     * @param fields the published columns as text; empty if the row was deleted after it was listed
     */
    record Row(int target, long transaction, long commitMicros, List<@Nullable String> fields) {

        boolean isGone() {
            return fields.isEmpty();
        }
    }

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String FUNCTION = """
            SELECT format('%I.%I', nspname, relname || ?)
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ?::bigint::oid""";

    /**
     * {@link BatchSize} keeps the queries short, so a timeout of the role or the server could only prevent progress. A wait for a lock
     * is ended and retried, because its backend would outlive a client that gives up.
     */
    private static final String TIMEOUTS = """
            SELECT set_config(name, value, false) FROM pg_settings JOIN (VALUES
                ('transaction_timeout', '0'), ('idle_session_timeout', '0'), ('lock_timeout', '20s')) AS wanted (name, value) USING (name)""";

    /** Opens a session for the other methods. */
    static Session connect(StreamSettings settings) throws SQLException {
        Session session = Session.plain(settings);
        try {
            session.execute("SET statement_timeout = 0");
            session.execute(TIMEOUTS);
            return session;
        } catch (SQLException e) {
            session.close();
            throw e;
        }
    }

    /** Empty if the list's table is gone. */
    static Optional<StoredList> find(Session session, ListPosition position) throws SQLException {
        return session.exists(FUNCTION, "", position.table())
                ? Optional.of(new StoredList(position.id(), position.table()))
                : Optional.empty();
    }

    /** An array that describes the outboxes. It is empty if the list is gone. */
    JsonNode outboxes(Session session) throws SQLException {
        String json = session.one(
                "SELECT coalesce(" + function(session, "_open") + "(?::uuid), '[]')", row -> row.getString(1), id);
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next rows: at least one, unless the list is finished or gone. */
    List<Row> rowsAfter(Session session, long published, int maxRows, long maxBytes) throws SQLException {
        return session.list(
                "SELECT * FROM " + function(session, "_rows") + "(?::uuid, ?::bigint, ?::int, ?::bigint)",
                StoredList::row,
                id,
                published,
                maxRows,
                maxBytes);
    }

    void end(Session session) throws SQLException {
        // Delivery must not wait for a synchronous standby, and a CDC role is often read-only by default.
        session.execute(
                "SELECT set_config('synchronous_commit', 'local', false), set_config('default_transaction_read_only', 'off', false)");
        session.execute("SELECT " + function(session, "_end") + "(?::uuid)", id);
    }

    /** Looks the name up for each call, because an upgrade can move the function. */
    private String function(Session session, String suffix) throws SQLException {
        return session.one(FUNCTION, row -> row.getString(1), suffix, table);
    }

    private static Row row(ResultSet row) throws SQLException {
        Array fields = row.getArray("fields");
        return new Row(
                row.getInt("target"),
                row.getLong("xact"),
                row.getLong("commit_micros"),
                fields == null ? List.of() : Arrays.asList((String[]) fields.getArray()));
    }

    /**
     * Keeps a list's queries short. A timeout of the driver or of a proxy restarts the reader, so it starts with one row: a retry at the
     * size that timed out would never end. Not thread-safe.
     */
    static final class BatchSize {

        private static final Duration FAST = Duration.ofMillis(250);
        private static final Duration SLOW = Duration.ofSeconds(2);

        private final int maxRows;
        private int rows = 1;

        BatchSize(int maxRows) {
            this.maxRows = maxRows;
        }

        int rows() {
            return rows;
        }

        /** Adapts the size to the duration of the last query. */
        void took(Duration time) {
            if (time.compareTo(FAST) < 0) {
                rows = (int) Math.min(maxRows, 2L * rows);
            } else if (time.compareTo(SLOW) < 0) {
                // A distant server is slow at any size.
                rows = (int) Math.min(maxRows, rows + 1L + rows / 8);
            } else {
                rows = Math.max(1, rows / 2);
            }
        }
    }
}
