package io.outboxcdc.router.internal.binlog;

import io.debezium.jdbc.JdbcConnection;
import org.apache.kafka.connect.errors.ConnectException;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Refuses a server that keeps committed rows out of its binlog. The table's trigger cannot see these options. They change only when
 * the server restarts, which restarts the task.
 */
record BinlogCoverage(JdbcConnection server) {

    static final String REPLAY =
            "Restarting the task does not publish the omitted rows: follow docs/how-to/use-mysql.md#replay-the-table.";

    private static final int SYNTAX_ERROR = 1064;

    void require(Set<String> databases) throws SQLException {
        Map<String, String> variables = variables();
        boolean ignoreCase = !"0".equals(variables.get("lower_case_table_names"));
        Map<String, String> status = status();
        String included = status.getOrDefault("Binlog_Do_DB", "");
        for (String database : databases) {
            // The server disregards binlog-ignore-db if binlog-do-db is set.
            if (included.isEmpty() && lists(status.getOrDefault("Binlog_Ignore_DB", ""), database, ignoreCase)) {
                throw refusal("database " + database, "Remove binlog-ignore-db=" + database);
            }
            if (!included.isEmpty() && !lists(included, database, ignoreCase)) {
                throw refusal("database " + database, "Add binlog-do-db=" + database);
            }
        }
    }

    /** Whether the server applies another server's changes without logging them. They need not include the outbox. */
    boolean omitsReplicatedRows() throws SQLException {
        Map<String, String> variables = variables();
        return "OFF".equals(variables.get(logUpdates(variables)))
                && ("ON".equals(variables.get("wsrep_on")) || isReplica());
    }

    /**
     * Refuses such a server unless MariaDB's replication filters keep other servers out of the outbox. Comparing the table with
     * the binlog is not enough, because it misses a row that is deleted at once. It only notices a filter that is lifted later.
     *
     * @param watched whether the task keeps comparing the table with the binlog
     */
    void requireLocalWrites(Set<String> databases, boolean watched) throws SQLException {
        Map<String, String> variables = variables();
        if (!watched || "ON".equals(variables.get("wsrep_on")) || !"OFF".equals(variables.get("read_only"))) {
            throw refusal("rows that are written on other servers", "Set " + logUpdates(variables) + "=ON");
        }
        boolean ignoreCase = !"0".equals(variables.get("lower_case_table_names"));
        String included = variables.getOrDefault("replicate_do_db", "");
        for (String database : databases) {
            boolean replicated = included.isEmpty()
                    ? !lists(variables.getOrDefault("replicate_ignore_db", ""), database, ignoreCase)
                    : lists(included, database, ignoreCase);
            if (replicated) {
                throw refusal(
                        "rows that other servers write to database " + database,
                        "Set " + logUpdates(variables) + "=ON, or on MariaDB replicate-ignore-db=" + database + ",");
            }
        }
    }

    private static String logUpdates(Map<String, String> variables) {
        return variables.containsKey("log_replica_updates") ? "log_replica_updates" : "log_slave_updates";
    }

    private Map<String, String> variables() throws SQLException {
        return values("SHOW GLOBAL VARIABLES");
    }

    BinlogOffset end() throws SQLException {
        Map<String, String> status = status();
        return BinlogOffset.of(status.getOrDefault("File", ""), status.getOrDefault("Position", "0"));
    }

    private Map<String, String> status() throws SQLException {
        return firstRow("SHOW BINARY LOG STATUS", "SHOW MASTER STATUS");
    }

    /**
     * Whether the server is a replica. MariaDB is asked for {@code Slaves_running}, because its SHOW REPLICA STATUS needs a
     * privilege that the connector lacks. MySQL has no such counter.
     */
    private boolean isReplica() throws SQLException {
        String running = values("SHOW GLOBAL STATUS LIKE 'Slaves_running'").get("Slaves_running");
        return running == null
                ? !firstRow("SHOW REPLICA STATUS", "SHOW SLAVE STATUS").isEmpty()
                : !running.equals("0");
    }

    private static boolean lists(String names, String database, boolean ignoreCase) {
        return Arrays.stream(names.split(",", -1)).anyMatch(ignoreCase ? database::equalsIgnoreCase : database::equals);
    }

    private Map<String, String> values(String query) throws SQLException {
        Map<String, String> values = new HashMap<>();
        server.query(query, rows -> {
            while (rows.next()) {
                values.put(rows.getString(1), rows.getString(2));
            }
        });
        return values;
    }

    private Map<String, String> firstRow(String query, String olderSyntax) throws SQLException {
        Map<String, String> row = new HashMap<>();
        JdbcConnection.ResultSetConsumer read = rows -> {
            int columns = rows.next() ? rows.getMetaData().getColumnCount() : 0;
            for (int column = 1; column <= columns; column++) {
                row.put(rows.getMetaData().getColumnLabel(column), Objects.toString(rows.getString(column), ""));
            }
        };
        try {
            server.query(query, read);
        } catch (SQLException e) {
            if (e.getErrorCode() != SYNTAX_ERROR) {
                throw e;
            }
            server.query(olderSyntax, read);
        }
        return row;
    }

    private static ConnectException refusal(String omitted, String fix) {
        return new ConnectException(
                "The server's binlog omits " + omitted + ". " + fix + " and restart the server. " + REPLAY);
    }
}
