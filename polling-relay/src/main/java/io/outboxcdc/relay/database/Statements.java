package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.SqlTransactions.Work;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs SQL in which <code>{outbox}</code> and <code>{outbox_suffix}</code> stand for the outbox and its supporting objects. Those are
 * in their own schema, because the relay refuses older scripts. */
public record Statements(Connection connection, TableName table) {

    private static final Pattern NAME = Pattern.compile("\\{outbox(?:_(\\w+))?}");

    /** The first column of each row; empty for a statement without a result. */
    public List<String> run(String sql, Object... parameters) throws SQLException {
        String named = NAME.matcher(sql)
                .replaceAll(name -> Matcher.quoteReplacement(
                        name.group(1) == null ? table.sql() : Home.own(table).sql(name.group(1))));
        return Jdbc.list(connection, named, row -> row.getString(1), parameters);
    }

    public boolean exists(String query, Object... parameters) throws SQLException {
        return !run("SELECT 1 WHERE EXISTS (" + query + ")", parameters).isEmpty();
    }

    /** Rereads the catalog, because the scripts can be applied while the relay runs. */
    public StoredTable probe(SupportingTable kind) throws SQLException {
        return OutboxStore.probe(connection, table, kind);
    }

    /** Runs a transaction during which no other instance can acquire the shard. Fails if the lease is already lost. */
    public <T> T fenced(Lease lease, Work<T, SQLException> work) throws SQLException {
        return SqlTransactions.call(connection, () -> {
            if (!exists(
                    "SELECT FROM {outbox_shard} WHERE shard = ? AND epoch = ? FOR UPDATE",
                    lease.shard(),
                    lease.epoch())) {
                throw new SQLException("Shard " + lease.shard() + " was taken over by another instance");
            }
            return work.run();
        });
    }
}
