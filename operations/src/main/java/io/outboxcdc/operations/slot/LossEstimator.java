package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the events that an operation would skip, by decoding the slot without advancing it. The number of changes is limited,
 * because the server spools them to temporary files. The connection is in auto-commit mode.
 */
public record LossEstimator(Connection connection, String name) {

    private static final int MAX_CHANGES = 100_000;
    private static final String TIMEOUT = "60s";
    /** The SQLSTATEs of permanent errors: a missing publication, text that cannot be converted, and a missing WAL file. */
    private static final Set<String> PERMANENT = Set.of("42704", "22021", "22P05", "58P01");

    private static final String QUERY_CANCELED = "57014";
    private static final String CONNECTION_EXCEPTION = "08";

    /** Whether a Commit message is later than the parameter, with a margin for clock adjustments. */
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
     * An event is an insert, or a message with the router's prefix. A transaction counts if it ends after the offset, or committed
     * after the offset was stored, as after a restore. See "Logical Replication Message Formats" in PostgreSQL's manual.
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

    /** The loss when a slot is recreated without a replay. */
    private static final Loss DURING_RECREATION =
            new Loss(0, Optional.empty(), "commits during the recreation are skipped");

    /**
     * The loss when an earlier replay is still pending. The slot does not contain those events, and any replay would release
     * their rows to retention.
     */
    private static final Loss REPLAY_PENDING =
            new Loss(0, Optional.empty(), "a replay is pending from an earlier failure");

    public Loss of(SlotContext context, SlotOperation operation) throws SQLException {
        if (operation instanceof SlotOperation.Recreate recreate) {
            Loss undelivered = context.slot().isPresent() && context.server().replayPending()
                    ? REPLAY_PENDING
                    : undelivered(context, operation);
            return recreate.replaySince()
                    .map(undelivered::withReplaySince)
                    .orElse(undelivered.isNone() ? DURING_RECREATION : undelivered);
        }
        return undelivered(context, operation);
    }

    /**
     * Counts the transactions before an offset that were committed after it was stored, as happens after a restore or when the offset
     * was moved forward.
     */
    public long lateCommits(String publication, Lsn offset, Instant stored) throws SQLException {
        Sql.execute(connection, "SET statement_timeout = '20s'");
        try {
            return Sql.number(
                    connection, LATE_COMMITS, name, offset.toString(), publication, stored.atOffset(ZoneOffset.UTC));
        } finally {
            Sql.execute(connection, "RESET statement_timeout");
        }
    }

    /** Whether decoding the first changes of an idle slot fails in a way that no retry can fix. */
    public boolean isUndecodable(SlotContext context) throws SQLException {
        try {
            Sql.execute(
                    connection,
                    "SELECT count(*) FROM pg_logical_slot_peek_binary_changes(?, NULL, " + MAX_CHANGES
                            + ", 'proto_version', '1', 'publication_names', quote_ident(?))",
                    name,
                    context.publication().orElseThrow());
            return false;
        } catch (SQLException e) {
            if (PERMANENT.contains(String.valueOf(e.getSQLState()))) {
                return true;
            }
            throw e;
        }
    }

    private Loss undelivered(SlotContext context, SlotOperation operation) throws SQLException {
        if (context.slot().isEmpty()) {
            return new Loss(0, Optional.empty(), "the slot is missing");
        }
        ReplicationSlot slot = context.slot().get();
        Lsn end = operation instanceof SlotOperation.Advance advance
                ? advance.to()
                : context.server().end();
        Lsn confirmed = slot.confirmed().orElse(end);
        Lsn from =
                context.delivered().filter(offset -> offset.isAfter(confirmed)).orElse(confirmed);
        if (slot.lost()) {
            return new Loss(
                    end.bytesSince(from),
                    operation instanceof SlotOperation.Drop ? Loss.NONE.count() : Optional.empty(),
                    "the server has removed the WAL");
        }
        if (!end.isAfter(confirmed)) {
            return Loss.NONE;
        }
        long bytes = end.isAfter(from) ? end.bytesSince(from) : 0;
        if (slot.activePid().isPresent()
                || !slot.logical()
                || context.publication().isEmpty()) {
            String why = slot.activePid().isPresent() ? "the slot is in use" : "its publication is not known";
            return new Loss(bytes, Optional.empty(), why);
        }
        return count(context, from, end, bytes, context.publication().get());
    }

    private Loss count(SlotContext context, Lsn from, Lsn end, long bytes, String publication) throws SQLException {
        String prefix = context.connector()
                .flatMap(reader -> reader.pipeline().routers().stream()
                        .flatMap(router -> router.messagePrefix().stream())
                        .findFirst())
                .orElse("");
        OffsetDateTime stored = context.connector()
                .flatMap(ConnectorFacts::knownOffset)
                .flatMap(ConnectorOffset::time)
                .map(time -> time.atOffset(ZoneOffset.UTC))
                .orElse(OffsetDateTime.MAX);
        Sql.execute(connection, "SET statement_timeout = '" + TIMEOUT + "'");
        try {
            RowMapper<Loss.Count> count =
                    row -> new Loss.Count(row.getLong("events"), row.getLong("changes") >= MAX_CHANGES);
            return new Loss(
                    bytes,
                    Sql.first(
                            connection,
                            COUNT,
                            count,
                            name,
                            end.toString(),
                            MAX_CHANGES,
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

    /** An undecodable slot, as after recreating a publication before PostgreSQL 18, must not prevent the operation. */
    private static String whyUncounted(SQLException failure) throws SQLException {
        String state = String.valueOf(failure.getSQLState());
        if (state.startsWith(CONNECTION_EXCEPTION) || SqlErrors.lacksPrivilege(failure)) {
            throw failure;
        }
        return state.equals(QUERY_CANCELED)
                ? "reading it took longer than " + TIMEOUT
                : "the server cannot decode it: " + SqlErrors.firstLine(failure);
    }
}
