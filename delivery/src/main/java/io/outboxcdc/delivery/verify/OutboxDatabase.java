package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.WalEnd;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the rows of all tables in one snapshot, and a WAL position after all their commits. */
public final class OutboxDatabase implements AutoCloseable {
    /**
     * What was read.
     *
     * @param rows the number of selected rows
     * @param position a WAL position after the commit of every row that was read
     * @param beforeXid the oldest transaction whose rows may not have been read
     * @param readAt the server's time
     * @param absentTypes requested aggregate types that no row has
     * @param published with the polling relay, a query for whether it has published all of these rows
     * @param marked whether a table has the relay's columns
     * @param idsMayClash whether unrelated events of different tables can have the same id
     */
    record RowsRead(
            List<MappedTable> tables,
            long rows,
            String position,
            long beforeXid,
            OrderSource order,
            Instant readAt,
            List<String> absentTypes,
            Optional<String> published,
            boolean marked,
            boolean idsMayClash) {
        List<String> tableNames() {
            return tables.stream().map(table -> table.id().unquoted()).toList();
        }
    }

    /**
     * The SQLSTATEs of text that is not usable JSON: invalid syntax, a character that jsonb cannot hold, or nesting beyond the
     * server's stack.
     */
    private static final Set<String> NO_JSON = Set.of("22P02", "22P05", "54001");

    private final Connection connection;
    private final boolean borrowed;
    private final VerifyOptions options;
    private final ProgressLog progress;
    private final Set<String> absentTypes;
    private long rowsRead;
    private long rowsSelected;

    /** Without a {@code session}, opens its own. */
    OutboxDatabase(VerifyOptions options, ProgressLog progress, Optional<Connection> session) {
        this.borrowed = session.isPresent();
        this.options = options;
        this.progress = progress;
        this.absentTypes = new TreeSet<>(options.aggregateTypes());
        try {
            connection = borrowed
                    ? session.orElseThrow()
                    : options.database().connect(Map.of("ApplicationName", "outboxctl verify"));
        } catch (SQLException e) {
            throw new CannotVerifyException("The database of --jdbc-url cannot be reached: " + e.getMessage());
        }
    }

    Connection connection() {
        return connection;
    }

    EventTopics topics(Focus focus, Set<String> offline) throws SQLException {
        try {
            return options.tables()
                    .narrow(
                            connection,
                            options.topics().avoiding(offline),
                            options.eventId().isPresent(),
                            table -> table.types(focus.rows().apply(table)));
        } catch (SQLException e) {
            if (!SqlErrors.lacksPrivilege(e)) {
                throw e;
            }
            // Ignore the error: reading the rows fails next, with a message that names the missing GRANT.
            return options.topics();
        }
    }

    RowsRead readInto(Comparison comparison, AuditEvidence evidence, Focus focus) throws SQLException {
        List<MappedTable> selected = options.tables().selectedIfAny(connection);
        List<OutboxColumns> tables = new ArrayList<>();
        boolean commitTimes = Sql.tracksCommitTimes(connection);
        List<MappedTable> all = options.tables().sharingIds(connection);
        for (MappedTable table : all) {
            tables.add(new OutboxColumns(
                    table, commitTimes, connection.getMetaData().getDatabaseMajorVersion() >= 16));
        }
        OrderSource order = order(all.stream().anyMatch(MappedTable::isRelayed), commitTimes);
        String scope = Poolers.adapt(connection) ? "LOCAL" : "SESSION";
        SqlTransactions.begin(connection);
        Sql.execute(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY; SET LOCAL jit = off");
        // Rows that a policy hides from this role would look deleted.
        Sql.execute(connection, "SET " + scope + " row_security = off");
        // The first query takes the snapshot, so the position comes after every row in it.
        Instant readAt = Instant.parse(Sql.text(
                connection,
                "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')"));
        String position = Sql.text(
                connection,
                "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE " + WalEnd.FOR_SLOTS
                        + " END)::text");
        long beforeXid = Sql.number(connection, "SELECT pg_snapshot_xmin(pg_current_snapshot())");
        List<String> published = new ArrayList<>();
        for (OutboxColumns table : tables) {
            RowSelection choice = selected.contains(table.mapped())
                    ? RowSelection.of(options, table, usesCommitTime(table), tables.size() == 1)
                    : new RowSelection("false", "true", Optional.empty(), List.of());
            read(table, order, choice.within(focus.rows().apply(table.mapped())), comparison, evidence);
            if (table.mapped().isRelayed()) {
                published.add("(" + table.isPublishedUpTo(Sql.text(connection, table.lastUnpublished())) + ")");
            }
        }
        SqlTransactions.commitAndEnd(connection);
        return new RowsRead(
                selected,
                rowsSelected,
                position,
                beforeXid,
                order,
                readAt,
                List.copyOf(absentTypes),
                published.isEmpty() ? Optional.empty() : Optional.of("SELECT " + String.join(" AND ", published)),
                all.stream().anyMatch(MappedTable::hasRelayColumns),
                MappedTable.idsMayClash(all));
    }

    @Override
    public void close() throws SQLException {
        if (borrowed) {
            SqlTransactions.commitAndEnd(connection);
        } else {
            connection.close();
        }
    }

    private OrderSource order(boolean relayed, boolean commitTimes) {
        if (options.orderBy().filter(OrderSource.CommitTime.class::isInstance).isPresent()
                && (relayed || !commitTimes)) {
            throw new CannotVerifyException(
                    relayed
                            ? "--order-by is commit-time, which the polling relay overwrites when it marks a row. Omit the option to order by seq."
                            : "--order-by commit-time needs track_commit_timestamp = on, which applies to new rows only. Enable it, or name a counter.");
        }
        OrderSource fromServer = commitTimes ? new OrderSource.CommitTime() : new OrderSource.None();
        return options.orderBy().orElse(relayed ? OutboxColumns.RELAYS_ORDER : fromServer);
    }

    private boolean usesCommitTime(OutboxColumns table) {
        return options.since().isPresent() && !table.mapped().isRelayed() && table.commitTimes();
    }

    private void read(
            OutboxColumns table, OrderSource order, RowSelection choice, Comparison comparison, AuditEvidence evidence)
            throws SQLException {
        if (DetachedPartitions.areHidden(connection, table.mapped().id())) {
            throw refusal(table, order);
        }
        MappedTable mapped = table.mapped();
        // Only the connector's configuration shows whether records carry the count.
        String replays =
                options.tables().connector().isPresent() && MappedTable.showTransactions(connection, List.of(mapped))
                        ? ReplayCount.ofRepaired(connection, mapped, "true")
                        : "0";
        Map<Fact, String> facts = evidence.about(AuditEvidence.Row.of(mapped));
        mapped.rowFilter().ifPresent(filter -> facts.put(Fact.EXCLUDED, filter.excludes()));
        try {
            Sql.forEach(
                    connection,
                    table.query(order, choice, mapped.isRelayed() ? Map.of() : facts, replays),
                    row -> {
                        comparison.addRow(mapped, row);
                        if (row.getBoolean(7)) {
                            absentTypes.remove(Objects.requireNonNullElse(row.getString(2), ""));
                            rowsSelected++;
                        }
                        progress.count("rows read", ++rowsRead);
                    },
                    choice.values().toArray());
        } catch (SQLException e) {
            if (SqlErrors.lacksPrivilege(e)) {
                connection.rollback();
                throw refusal(table, order);
            }
            if (order instanceof OrderSource.Member member && NO_JSON.contains(String.valueOf(e.getSQLState()))) {
                // The server's message quotes the payload.
                throw new CannotVerifyException(
                        "A row of %s has no JSON in column %s. Change --order-by, or exclude the row with --aggregate-type."
                                .formatted(table.table(), member.column()));
            }
            throw e;
        }
    }

    private CannotVerifyException refusal(OutboxColumns table, OrderSource order) throws SQLException {
        String role = Sql.text(connection, "SELECT quote_ident(current_user)");
        List<String> columns = new ArrayList<>();
        for (String column : table.columnsRead(order, usesCommitTime(table))) {
            columns.addAll(Sql.texts(connection, "SELECT quote_ident(?)", column));
        }
        return new CannotVerifyException(
                "Role %1$s lacks privileges on %2$s. As its owner, run: GRANT SELECT (%3$s) ON %2$s TO %1$s;%4$s"
                        .formatted(
                                role,
                                table.table(),
                                String.join(", ", columns),
                                DetachedPartitions.missingGrant(
                                        connection, table.mapped().id(), role)));
    }
}
