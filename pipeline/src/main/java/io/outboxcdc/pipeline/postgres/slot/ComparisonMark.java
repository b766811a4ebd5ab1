package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * When a recovery last accounted for every row of a slot's outboxes. The mark is a line in the comment on each table's row type,
 * because any role can read that, and it needs no object in the user's schema.
 */
public record ComparisonMark(Connection connection, String slot) {
    private static final AdvisoryLock LOCK = new AdvisoryLock("outboxctl comparison mark");

    private static final String COMMENT = """
            SELECT obj_description(reltype, 'pg_type') FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
            WHERE nspname = ? AND relname = ?""";

    private static final String NOW =
            "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US \"UTC\"')";

    /** The latest mark, as text that sorts by time. Empty text if there is none. */
    public String read(List<TableId> outboxes) throws SQLException {
        List<String> lines = new ArrayList<>();
        for (TableId outbox : outboxes) {
            lines.addAll(lines(outbox));
        }
        return lines.stream()
                .filter(line -> line.startsWith(prefix()))
                .max(Comparator.naturalOrder())
                .orElse("");
    }

    /** Needs the privileges of the table's owner, and a connection in auto-commit mode. Other lines of the comment are kept. */
    public void write(TableId outbox) throws SQLException {
        connection.setAutoCommit(false);
        try {
            // Shards share the comment.
            LOCK.acquireForTransaction(connection);
            List<String> lines = new ArrayList<>(lines(outbox));
            lines.removeIf(line -> line.startsWith(prefix()));
            lines.add(prefix() + Sql.text(connection, NOW));
            Sql.execute(connection, "COMMENT ON TYPE " + outbox.sql() + " IS " + Sql.literal(String.join("\n", lines)));
            connection.commit();
        } finally {
            Sql.endTransaction(connection);
        }
    }

    private List<String> lines(TableId outbox) throws SQLException {
        return Sql.texts(connection, COMMENT, outbox.schema(), outbox.name()).stream()
                .flatMap(String::lines)
                .toList();
    }

    private String prefix() {
        return "outboxctl recovered slot " + slot + " at ";
    }
}
