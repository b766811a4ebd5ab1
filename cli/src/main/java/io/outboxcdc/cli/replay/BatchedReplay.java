package io.outboxcdc.cli.replay;

import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Replays a fixed list of rows through the running pipeline, one short transaction at a time. Writers are not blocked. */
final class BatchedReplay {
    record Batch(long replayed, List<ReplayQueue.Refusal> refused) {}

    private static final String PLAN = "CREATE TEMPORARY TABLE planned AS SELECT row_number() OVER (ORDER BY "
            + RowOrder.COLUMNS + ") AS number, again::text AS entry FROM again";

    private static final String QUEUE =
            "INSERT INTO again SELECT queued.* FROM planned, CAST(entry AS again) AS queued WHERE number > %s AND number <= %s";

    private final Connection connection;
    private final List<MappedTable> tables;
    private final ReplayMarker marker;

    BatchedReplay(Connection connection, List<MappedTable> tables, ReplayMarker marker) {
        this.connection = connection;
        this.tables = tables;
        this.marker = marker;
    }

    /** Lists the selected rows that lack the marker, and returns their number. */
    long plan(ReplaySelection selection) throws SQLException {
        connection.setAutoCommit(false);
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.select(order -> selection.condition(order.table()) + " AND " + marker.isMissing(order.table()));
        Sql.execute(connection, PLAN);
        Sql.execute(connection, "CREATE INDEX ON planned (number)");
        long events = queue.size();
        connection.commit();
        return events;
    }

    /** Replays the planned rows after the first {@code done}, unless they were updated or deleted since. */
    Batch replay(long done, int size) throws SQLException {
        ReplayQueue queue = new ReplayQueue(connection, tables);
        Sql.execute(connection, QUEUE.formatted(done, done + size));
        List<ReplayQueue.Refusal> refused = queue.load(Optional.of(marker));
        queue.move();
        Batch batch = new Batch(queue.size(), refused);
        connection.commit();
        return batch;
    }
}
