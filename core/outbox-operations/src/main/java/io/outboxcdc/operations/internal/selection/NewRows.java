package io.outboxcdc.operations.internal.selection;

import io.outboxcdc.operations.replay.ReplayQueue;

import java.sql.Connection;
import java.sql.SQLException;

/** The rows that were committed after the comparison. */
public final class NewRows {
    private final MissingEvents missing;
    private final RowSearch search;
    private final ReplayQueue rows;

    NewRows(MissingEvents missing, RowSearch search, ReplayQueue rows) {
        this.missing = missing;
        this.search = search;
        this.rows = rows;
    }

    /** The caller removes those that are already listed, or that the new slot delivers. */
    public ReplayQueue rows() {
        return rows;
    }

    /** Selects among the remaining rows. It commits the current transaction, and returns in a new one. */
    public Selected select() throws SQLException, InterruptedException {
        Connection connection = missing.scope().connection();
        rows.analyze();
        connection.setAutoCommit(true);
        // An updated row looks new, but Kafka may have its event.
        search.compareNewRows();
        connection.setAutoCommit(false);
        return missing.select(rows);
    }
}
