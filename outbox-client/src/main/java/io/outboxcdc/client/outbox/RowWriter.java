package io.outboxcdc.client.outbox;

import io.outboxcdc.client.outbox.internal.AggregateLocks;
import io.outboxcdc.sql.internal.Pipelining;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collections;
import java.util.List;

/** Inserts validated rows, in one round trip with their aggregates' locks. Thread-safe. */
final class RowWriter {

    private static final String ROW = "(?, ?, ?, ?, ?, ?)";
    private static final int COLUMNS = 6;

    /** The driver limits a statement to 32,767 parameters or more, depending on its version. */
    private static final int MAX_ROWS = 5_000;

    /** The server holds a statement's parameters in memory together. */
    private static final long MAX_PAYLOAD_LENGTH = 16_000_000;

    /** Reads the catalog, because the driver has no parameter metadata with {@code preferQueryMode=simple}. */
    private static final String PAYLOAD_IS = """
            SELECT ?::regtype IN (t.oid, t.typbasetype) FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
            WHERE a.attrelid = ?::regclass AND a.attname = 'payload'""";

    private final String table;
    private final String insert;
    private volatile @Nullable Boolean payloadIsBytes;

    RowWriter(String table) {
        this.table = table;
        this.insert =
                "INSERT INTO " + table + " (id, aggregate_type, aggregate_id, event_type, payload, headers) VALUES ";
    }

    void write(Connection connection, List<OutboxRow> rows, @Nullable AggregateLocks locks) throws SQLException {
        try {
            boolean textAsBytes = isTextForBytes(connection, rows);
            int from = 0;
            while (from < rows.size()) {
                int to = endOfStatement(rows, from);
                execute(connection, from == 0 ? locks : null, rows.subList(from, to), textAsBytes);
                from = to;
            }
        } catch (SQLException e) {
            payloadIsBytes = null;
            throw e;
        }
    }

    /** Asks the database whether the payload's column has this type, or a domain over it. */
    boolean payloadIs(Connection connection, String type) throws SQLException {
        return Jdbc.first(connection, PAYLOAD_IS, row -> row.getBoolean(1), type, table)
                .orElse(false);
    }

    private static int endOfStatement(List<OutboxRow> rows, int from) {
        int end = from;
        long length = 0;
        while (end < rows.size() && end - from < MAX_ROWS && length < MAX_PAYLOAD_LENGTH) {
            OutboxRow row = rows.get(end++);
            length += row.payloadText().map(String::length).orElse(0);
            length += row.payloadBytes().map(bytes -> bytes.length).orElse(0);
        }
        return end;
    }

    /** The lock is a statement of its own, so the INSERT starts, and takes {@code created_at}, only after it is granted. */
    private void execute(
            Connection connection, @Nullable AggregateLocks locks, List<OutboxRow> rows, boolean textAsBytes)
            throws SQLException {
        if (locks != null && !Pipelining.isSupported(connection)) {
            locks.acquire(connection);
            execute(connection, null, rows, textAsBytes);
            return;
        }
        String sql = insert + String.join(", ", Collections.nCopies(rows.size(), ROW));
        try (PreparedStatement statement =
                connection.prepareStatement(locks == null ? sql : locks.sql() + "; " + sql)) {
            int bound = 0;
            if (locks != null) {
                locks.bind(statement);
                bound++;
            }
            for (OutboxRow row : rows) {
                bind(statement, bound, row, textAsBytes);
                bound += COLUMNS;
            }
            statement.execute();
        }
    }

    /** Types.OTHER leaves the type to the server: the payload's column may be jsonb, json or text. */
    private static void bind(PreparedStatement statement, int bound, OutboxRow row, boolean textAsBytes)
            throws SQLException {
        statement.setObject(bound + 1, row.id());
        statement.setString(bound + 2, row.aggregateType());
        statement.setString(bound + 3, row.aggregateId());
        statement.setString(bound + 4, row.eventType().orElse(null));
        if (row.payloadBytes().isPresent()) {
            statement.setBytes(bound + 5, row.payloadBytes().get());
        } else if (row.payloadText().isPresent() && textAsBytes) {
            statement.setBytes(bound + 5, row.payloadText().get().getBytes(StandardCharsets.UTF_8));
        } else {
            statement.setObject(bound + 5, row.payloadText().orElse(null), Types.OTHER);
        }
        statement.setObject(bound + 6, row.headers().isEmpty() ? null : HeadersJson.of(row.headers()), Types.OTHER);
    }

    /**
     * Whether text payloads must be bound as bytes. A {@code bytea} column reads backslashes in text as escapes, so it would
     * reject or corrupt JSON. The column's type is cached, because reading it costs a round trip. It can change or differ
     * between databases, so it is read again after an error, and before text that {@code bytea} would corrupt silently.
     */
    private boolean isTextForBytes(Connection connection, List<OutboxRow> rows) throws SQLException {
        List<String> texts =
                rows.stream().flatMap(row -> row.payloadText().stream()).toList();
        if (texts.isEmpty()) {
            return false;
        }
        Boolean known = payloadIsBytes;
        if (known == null || (!known && texts.stream().anyMatch(RowWriter::changesAsBytes))) {
            known = payloadIs(connection, "bytea");
            payloadIsBytes = known;
        }
        return known;
    }

    /** Whether {@code bytea} input would silently decode an escaped byte, or the hex prefix. Other JSON escapes cause an error. */
    static boolean changesAsBytes(String text) {
        for (int i = text.indexOf('\\'); i >= 0 && i + 1 < text.length(); i = text.indexOf('\\', i + 1)) {
            char next = text.charAt(i + 1);
            if (next == '\\' || (next >= '0' && next <= '7')) {
                return true;
            }
        }
        return text.startsWith("\\x");
    }
}
