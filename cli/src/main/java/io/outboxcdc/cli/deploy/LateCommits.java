package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.cli.slot.Pgoutput;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;

/**
 * Transactions that a slot holds before the stored offset, although they were committed after it was stored. There are some when the
 * server was restored and has written past the offset since, or when somebody has set the offset forward.
 */
final class LateCommits {

    private static final String COUNT = """
            SELECT count(*) FROM pg_logical_slot_peek_binary_changes(?, ?::pg_lsn, 100000, 'proto_version', '1',
                'publication_names', quote_ident(?))
            WHERE get_byte(data, 0) = ascii('C') AND\s""" + Pgoutput.COMMITTED_AFTER;

    private LateCommits() {}

    /**
     * How many there are; 0 too when this login may not read the slot, or the server cannot: then nothing is known.
     *
     * @param connection in auto-commit mode
     * @param stored when the last transaction was committed that Kafka had then
     */
    static long count(Connection connection, String slot, String publication, Lsn offset, Instant stored)
            throws SQLException {
        try (Statement bound = connection.createStatement()) {
            bound.execute("SET statement_timeout = '20s'");
            try {
                Object[] parameters = {slot, offset.toString(), publication, stored.atOffset(ZoneOffset.UTC)};
                return new Queries(connection)
                        .list(COUNT, row -> row.getLong(1), parameters)
                        .get(0);
            } catch (SQLException e) {
                return 0;
            } finally {
                bound.execute("RESET statement_timeout");
            }
        }
    }
}
