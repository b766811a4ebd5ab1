package io.outboxcdc.operations.recovery.listing;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** How a list identifies the rows of a table. A physical position cannot, because an update or a table rewrite changes it. */
enum ListKey {
    ID,
    /** The key of a partitioned outbox. */
    ID_AND_TIME;

    /** The width of the narrowest unique index on the id and at most the creation time, neither of which may be NULL. */
    private static final String WIDTH = """
            SELECT indnkeyatts FROM pg_index
            JOIN pg_attribute id ON id.attrelid = indrelid AND id.attnum = indkey[0]
            JOIN pg_attribute last ON last.attrelid = indrelid AND last.attnum = indkey[indnkeyatts - 1]
            WHERE indrelid = ?::regclass AND indisunique AND indisvalid AND indpred IS NULL AND id.attnotnull AND last.attnotnull
                AND id.atttypid = ANY ('{uuid, int2, int4, int8, numeric, text, varchar, bpchar, bytea}'::regtype[])
                AND indcollation[0] = id.attcollation AND id.attname = ? AND (indnkeyatts = 1 OR indnkeyatts = 2 AND last.attname = ?)
            ORDER BY 1""";

    /** Empty if no index of {@code relation}, which is the outbox or one of its partitions, finds a row by such a key. */
    static Optional<ListKey> of(Connection connection, MappedTable outbox, String relation) throws SQLException {
        return Sql.first(
                connection,
                WIDTH,
                row -> row.getInt("indnkeyatts") == 1 ? ID : ID_AND_TIME,
                relation,
                outbox.column(ColumnRole.ID).name(),
                outbox.timeColumn().map(CatalogTable.Column::name).orElse(""));
    }
}
