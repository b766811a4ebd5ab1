package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.cli.slot.Situation.Slot;
import io.outboxcdc.cli.tables.Sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;

/**
 * Counts what a deed would lose, by decoding the WAL that the slot has not delivered, as its reader would. The slot is not
 * moved by it.
 *
 * <p>Bounded: decoding ends after so many changes, since the server keeps them in temporary files, and after a minute.
 */
public final class LossReading {

    private static final int MOST_CHANGES = 100_000;
    private static final String AT_MOST = "60s";
    /** A missing publication, text that cannot be converted, and a missing WAL file. Other errors may pass. */
    private static final Set<String> PERMANENT = Set.of("42704", "22021", "22P05", "58P01");

    private static final String QUERY_CANCELED = "57014";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final String CONNECTION_EXCEPTION = "08";

    /**
     * An event is an inserted row, or a message with the router's prefix. A transaction counts when it ends behind what
     * Kafka has, and also when it was committed after that was stored: somebody has set the offset forward then, or the server was
     * restored. Bytes of the messages: pgoutput's documentation, "Logical Replication Message Formats".
     */
    private static final String COUNT = """
            WITH changes AS MATERIALIZED (
                SELECT lsn, xid, data, get_byte(data, 0) AS kind
                FROM pg_logical_slot_peek_binary_changes(?, ?::pg_lsn, ?, 'proto_version', '1', 'publication_names',
                    quote_ident(?), 'messages', 'true')),
            undelivered AS (SELECT xid FROM changes WHERE kind = ascii('C') AND (lsn > ?::pg_lsn OR %s))
            SELECT count(*) AS events, (SELECT count(*) FROM changes) AS changes
            FROM changes JOIN undelivered USING (xid)
            WHERE kind = ascii('I') OR kind = ascii('M') AND ? <> ''
                AND substring(data FROM 11 FOR octet_length(convert_to(?, 'UTF8')) + 1) = convert_to(?, 'UTF8') || '\\000'::bytea
            """.formatted(Pgoutput.COMMITTED_AFTER);

    /** Where nothing is sent again. */
    private static final Loss MEANWHILE = new Loss(0, Optional.empty(), "commits during the recreation are skipped");

    /** The slot's own WAL says nothing of these, and sending again ends the note that keeps their rows. */
    private static final Loss OWED = new Loss(0, Optional.empty(), "a replay is pending from an earlier failure");

    private final Connection connection;
    private final String name;

    /** For the slot {@code name}, over a connection in auto-commit mode. */
    public LossReading(Connection connection, String name) {
        this.connection = connection;
        this.name = name;
    }

    /** What is lost by a deed. */
    public Loss of(Situation situation, Deed deed) throws SQLException {
        if (deed instanceof Deed.Recreate recreate) {
            Loss undelivered =
                    situation.slot().isPresent() && situation.server().owesEvents()
                            ? OWED
                            : undelivered(situation, deed);
            return recreate.sendAgainSince()
                    .map(undelivered::sendingAgainSince)
                    .orElse(undelivered.isNone() ? MEANWHILE : undelivered);
        }
        return undelivered(situation, deed);
    }

    /** Whether decoding the first changes of an idle slot fails in a way that no retry can fix. */
    boolean isUndecodable(Situation situation) throws SQLException {
        try {
            Sql.execute(
                    connection,
                    "SELECT count(*) FROM pg_logical_slot_peek_binary_changes(?, NULL, " + MOST_CHANGES
                            + ", 'proto_version', '1', 'publication_names', quote_ident(?))",
                    name,
                    situation.publication().orElseThrow());
            return false;
        } catch (SQLException e) {
            if (PERMANENT.contains(String.valueOf(e.getSQLState()))) {
                return true;
            }
            throw e;
        }
    }

    private Loss undelivered(Situation situation, Deed deed) throws SQLException {
        if (situation.slot().isEmpty()) {
            return new Loss(0, Optional.empty(), "the slot is missing");
        }
        Slot slot = situation.slot().get();
        Lsn end = deed instanceof Deed.Advance advance
                ? advance.to()
                : situation.server().end();
        Lsn confirmed = slot.confirmed().orElse(end);
        Lsn from = situation
                .delivered()
                .filter(offset -> offset.isAfter(confirmed))
                .orElse(confirmed);
        if (slot.lost()) {
            return new Loss(
                    end.bytesSince(from),
                    deed instanceof Deed.Drop ? Loss.NONE.count() : Optional.empty(),
                    "the server has removed the WAL");
        }
        if (!end.isAfter(confirmed)) {
            return Loss.NONE;
        }
        long bytes = end.isAfter(from) ? end.bytesSince(from) : 0;
        if (slot.reader().isPresent()
                || !slot.logical()
                || situation.publication().isEmpty()) {
            String why = slot.reader().isPresent() ? "the slot is in use" : "its publication is not known";
            return new Loss(bytes, Optional.empty(), why);
        }
        return count(situation, from, end, bytes, situation.publication().get());
    }

    private Loss count(Situation situation, Lsn from, Lsn end, long bytes, String publication) throws SQLException {
        String prefix =
                situation.reader().flatMap(Situation.Reader::messagePrefix).orElse("");
        OffsetDateTime stored = situation
                .reader()
                .flatMap(Situation.Reader::offset)
                .flatMap(StoredOffset::time)
                .map(time -> time.atOffset(ZoneOffset.UTC))
                .orElse(OffsetDateTime.MAX);
        try (Statement bound = connection.createStatement();
                PreparedStatement query = connection.prepareStatement(COUNT)) {
            bound.execute("SET statement_timeout = '" + AT_MOST + "'");
            query.setString(1, name);
            query.setString(2, end.toString());
            query.setInt(3, MOST_CHANGES);
            query.setString(4, publication);
            query.setString(5, from.toString());
            query.setObject(6, stored);
            query.setString(7, prefix);
            query.setString(8, prefix);
            query.setString(9, prefix);
            try (ResultSet row = query.executeQuery()) {
                row.next();
                Loss.Count count = new Loss.Count(row.getLong("events"), row.getLong("changes") >= MOST_CHANGES);
                return new Loss(bytes, Optional.of(count), "");
            } finally {
                bound.execute("RESET statement_timeout");
            }
        } catch (SQLException e) {
            return new Loss(bytes, Optional.empty(), whyUncounted(e));
        }
    }

    /**
     * A server that cannot decode the slot's WAL, such as one up to 17 after the publication was made anew, is no reason to
     * leave the operator alone with that slot.
     */
    private static String whyUncounted(SQLException failure) throws SQLException {
        String state = String.valueOf(failure.getSQLState());
        if (state.startsWith(CONNECTION_EXCEPTION) || state.equals(INSUFFICIENT_PRIVILEGE)) {
            throw failure;
        }
        return state.equals(QUERY_CANCELED)
                ? "reading it took longer than " + AT_MOST
                : "the server cannot decode it: "
                        + String.valueOf(failure.getMessage())
                                .lines()
                                .findFirst()
                                .orElse(state);
    }
}
