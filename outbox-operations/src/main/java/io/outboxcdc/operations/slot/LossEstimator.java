package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.operations.slot.SlotContext.Slot;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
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
public final class LossEstimator {

    private static final int MOST_CHANGES = 100_000;
    private static final String AT_MOST = "60s";
    /** A missing publication, text that cannot be converted, and a missing WAL file. Other errors may pass. */
    private static final Set<String> PERMANENT = Set.of("42704", "22021", "22P05", "58P01");

    private static final String QUERY_CANCELED = "57014";
    private static final String CONNECTION_EXCEPTION = "08";

    /**
     * Whether a Commit message is of a transaction that ended after the parameter, a time. Clocks are set back by seconds, which is
     * no sign of anything.
     */
    private static final String COMMITTED_AFTER = """
            timestamptz '2000-01-01 00:00+00'
                + ('x' || encode(substring(data FROM 19 FOR 8), 'hex'))::bit(64)::bigint * interval '1 microsecond'
                > ?::timestamptz + interval '10 seconds'
            """;

    private static final String LATE_COMMITS = """
            SELECT count(*) FROM pg_logical_slot_peek_binary_changes(?, ?::pg_lsn, 100000, 'proto_version', '1',
                'publication_names', quote_ident(?))
            WHERE get_byte(data, 0) = ascii('C') AND\s""" + COMMITTED_AFTER;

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
            """.formatted(COMMITTED_AFTER);

    /** Where nothing is sent again. */
    private static final Loss MEANWHILE = new Loss(0, Optional.empty(), "commits during the recreation are skipped");

    /** The slot's own WAL says nothing of these, and sending again ends the note that keeps their rows. */
    private static final Loss OWED = new Loss(0, Optional.empty(), "a replay is pending from an earlier failure");

    private final Connection connection;
    private final String name;

    /** For the slot {@code name}, over a connection in auto-commit mode. */
    public LossEstimator(Connection connection, String name) {
        this.connection = connection;
        this.name = name;
    }

    /** What is lost by a deed. */
    public Loss of(SlotContext situation, SlotOperation deed) throws SQLException {
        if (deed instanceof SlotOperation.Recreate recreate) {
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

    /**
     * Counts the transactions before an offset that were committed after it was stored, as happens after a restore or when the offset
     * was moved forward. Returns 0 if the slot cannot be read.
     */
    public long lateCommits(String publication, Lsn offset, Instant stored) throws SQLException {
        Sql.execute(connection, "SET statement_timeout = '20s'");
        try {
            return Sql.number(
                    connection, LATE_COMMITS, name, offset.toString(), publication, stored.atOffset(ZoneOffset.UTC));
        } catch (SQLException e) {
            return 0;
        } finally {
            Sql.execute(connection, "RESET statement_timeout");
        }
    }

    /** Whether decoding the first changes of an idle slot fails in a way that no retry can fix. */
    boolean isUndecodable(SlotContext situation) throws SQLException {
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

    private Loss undelivered(SlotContext situation, SlotOperation deed) throws SQLException {
        if (situation.slot().isEmpty()) {
            return new Loss(0, Optional.empty(), "the slot is missing");
        }
        Slot slot = situation.slot().get();
        Lsn end = deed instanceof SlotOperation.Advance advance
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
                    deed instanceof SlotOperation.Drop ? Loss.NONE.count() : Optional.empty(),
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

    private Loss count(SlotContext situation, Lsn from, Lsn end, long bytes, String publication) throws SQLException {
        String prefix =
                situation.reader().flatMap(SlotContext.Reader::messagePrefix).orElse("");
        OffsetDateTime stored = situation
                .reader()
                .flatMap(SlotContext.Reader::offset)
                .flatMap(StoredOffset::time)
                .map(time -> time.atOffset(ZoneOffset.UTC))
                .orElse(OffsetDateTime.MAX);
        Sql.execute(connection, "SET statement_timeout = '" + AT_MOST + "'");
        try {
            Sql.RowMapper<Loss.Count> count =
                    row -> new Loss.Count(row.getLong("events"), row.getLong("changes") >= MOST_CHANGES);
            return new Loss(
                    bytes,
                    Sql.first(
                            connection,
                            COUNT,
                            count,
                            name,
                            end.toString(),
                            MOST_CHANGES,
                            publication,
                            from.toString(),
                            stored,
                            prefix,
                            prefix,
                            prefix),
                    "");
        } catch (SQLException e) {
            return new Loss(bytes, Optional.empty(), whyUncounted(e));
        } finally {
            Sql.execute(connection, "RESET statement_timeout");
        }
    }

    /**
     * A server that cannot decode the slot's WAL, such as one up to 17 after the publication was made anew, is no reason to
     * leave the operator alone with that slot.
     */
    private static String whyUncounted(SQLException failure) throws SQLException {
        String state = String.valueOf(failure.getSQLState());
        if (state.startsWith(CONNECTION_EXCEPTION) || SqlErrors.lacksPrivilege(failure)) {
            throw failure;
        }
        return state.equals(QUERY_CANCELED)
                ? "reading it took longer than " + AT_MOST
                : "the server cannot decode it: " + SqlErrors.firstLine(failure);
    }
}
