package io.outboxcdc.cli.slot;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A table from which events are sent again: the outbox, or a partition that was taken off it and has not followed its changes since.
 *
 * @param name quoted where that is needed
 * @param values SQL that gives each of {@link #WRITABLE_COLUMNS} its value from a row of this table
 * @param lacking the columns of the outbox that it has not, separated by commas; they get their default
 * @param required those among these that have no default and may not be NULL
 * @param surplus those that it has and the outbox has not
 */
record EventTable(String name, String values, String lacking, String required, String surplus) {

    static final String WRITABLE_COLUMNS = """
            SELECT * FROM pg_attribute WHERE attrelid = 'public.outbox'::regclass AND attnum > 0 AND NOT attisdropped
                AND attidentity = '' AND attgenerated = ''""";

    private static final String OUTBOX = "public.outbox";

    /** Partitions that a query of the outbox leaves out: upkeep has taken them off, or has begun to, and not dropped them yet. */
    private static final String DETACHED = """
            SELECT format('public.%I', partition_name) FROM public.outbox_partition
            WHERE dropped_at IS NULL AND to_regclass(format('public.%I', partition_name)) IS NOT NULL
                AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = 'public.outbox'::regclass
                    AND inhrelid = to_regclass(format('public.%I', partition_name)) AND NOT inhdetachpending)
            ORDER BY range_from DESC
            """;

    /** What was in a partition that is closed or gone needs one of today. */
    private static final String TIME_OF_DETACHED = "now()";

    private static final String TIME_OF_ATTACHED =
            "CASE WHEN tableoid IN (SELECT conrelid FROM pg_constraint WHERE conname = 'outbox_sealed') THEN now() ELSE created_at END";

    private static final String COLUMNS = """
            WITH own AS (SELECT attname FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped)
            SELECT string_agg(CASE WHEN attname = 'created_at' THEN ?
                    WHEN own.attname IS NOT NULL THEN quote_ident(attname)
                    ELSE coalesce(fallback, 'NULL') END, ', ' ORDER BY attnum),
                coalesce(string_agg(quote_ident(attname), ', ' ORDER BY attnum) FILTER (WHERE own.attname IS NULL), ''),
                coalesce(string_agg(quote_ident(attname), ', ' ORDER BY attnum)
                    FILTER (WHERE own.attname IS NULL AND fallback IS NULL AND (attnotnull OR typnotnull)), ''),
                (SELECT coalesce(string_agg(quote_ident(attname), ', ' ORDER BY attname), '') FROM own
                    WHERE attname NOT IN (SELECT attname FROM pg_attribute WHERE attrelid = 'public.outbox'::regclass))
            FROM (%s) AS writable LEFT JOIN own USING (attname)
                LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum JOIN pg_type ON pg_type.oid = atttypid,
                coalesce(pg_get_expr(adbin, adrelid), pg_get_expr(typdefaultbin, 0)) AS fallback
            """.formatted(WRITABLE_COLUMNS);

    /** The outbox, then what was taken off it. */
    static List<EventTable> all(Connection connection) throws SQLException {
        List<EventTable> tables = new ArrayList<>(List.of(read(connection, OUTBOX, TIME_OF_ATTACHED)));
        for (String name : detached(connection)) {
            tables.add(read(connection, name, TIME_OF_DETACHED));
        }
        return tables;
    }

    /**
     * One column less and one more may be the same one under a new name; the catalog does not tell.
     *
     * @throws SQLException when a value might be lost by that, or there is none for a column that needs one
     */
    void checkColumns() throws SQLException {
        if (!lacking.isEmpty() && !surplus.isEmpty()) {
            throw new SQLException(
                    ("%1$s holds events to be sent again, and was taken off before the outbox was altered: it has %2$s,"
                                    + " and the outbox has %3$s. Alter it likewise (ALTER TABLE %1$s RENAME COLUMN, or DROP COLUMN), and run this again.")
                            .formatted(name, surplus, lacking));
        }
        if (!required.isEmpty()) {
            throw new SQLException(
                    ("%1$s holds events to be sent again, and was taken off before the outbox got %2$s, which may not be NULL."
                                    + " Give them a value (ALTER TABLE %1$s ADD COLUMN ... DEFAULT ...), and run this again.")
                            .formatted(name, required));
        }
    }

    private static EventTable read(Connection connection, String name, String time) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(COLUMNS)) {
            query.setString(1, name);
            query.setString(2, time);
            try (ResultSet row = query.executeQuery()) {
                row.next();
                return new EventTable(name, row.getString(1), row.getString(2), row.getString(3), row.getString(4));
            }
        }
    }

    private static List<String> detached(Connection connection) throws SQLException {
        List<String> tables = new ArrayList<>();
        try (PreparedStatement there =
                        connection.prepareStatement("SELECT to_regclass('public.outbox_partition') IS NOT NULL");
                ResultSet row = there.executeQuery()) {
            row.next();
            if (!row.getBoolean(1)) {
                return tables;
            }
        }
        try (PreparedStatement query = connection.prepareStatement(DETACHED);
                ResultSet row = query.executeQuery()) {
            while (row.next()) {
                tables.add(row.getString(1));
            }
        }
        return tables;
    }
}
