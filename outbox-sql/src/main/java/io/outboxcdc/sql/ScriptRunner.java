package io.outboxcdc.sql;

import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs one script in one transaction. */
final class ScriptRunner {

    private ScriptRunner() {}

    /** Runs the {@code prologue} first, in the same transaction. Returns the server's notices and warnings. */
    static List<String> apply(
            Connection connection, List<String> prologue, SqlScript script, Map<String, String> settings)
            throws SQLException {
        List<String> notices = new ArrayList<>();
        SqlTransactions.run(connection, () -> {
            try (Statement own = connection.createStatement()) {
                for (String sql : prologue) {
                    own.execute(sql);
                }
                for (Map.Entry<String, String> setting : settings.entrySet()) {
                    // Local to this transaction, so that nothing is left in the session.
                    Jdbc.execute(connection, "SELECT set_config(?, ?, true)", setting.getKey(), setting.getValue());
                }
                for (SqlScript.Statement statement : script.statements()) {
                    execute(connection, script, statement, notices);
                }
                // The scripts keep the caller's search path in a session variable, because psql may run them without a
                // transaction.
                own.execute("RESET outbox_script.path");
            }
        });
        return List.copyOf(notices);
    }

    private static void execute(
            Connection connection, SqlScript script, SqlScript.Statement statement, List<String> notices)
            throws SQLException {
        try (Statement jdbc = connection.createStatement()) {
            jdbc.setEscapeProcessing(false);
            jdbc.execute(statement.text());
            for (SQLWarning warning = jdbc.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                notices.add(warning.getMessage());
            }
        } catch (PSQLException e) {
            throw failure(script, statement, e);
        }
    }

    private static SqlScriptException failure(SqlScript script, SqlScript.Statement statement, PSQLException e) {
        Optional<ServerErrorMessage> server = Optional.ofNullable(e.getServerErrorMessage());
        int line = script.line(
                statement, server.map(ServerErrorMessage::getPosition).orElse(0));
        StringBuilder message = new StringBuilder("Script " + script.name() + ", line " + line + ": ");
        message.append(server.map(ServerErrorMessage::getMessage).orElseGet(e::getMessage));
        server.map(ServerErrorMessage::getDetail)
                .ifPresent(detail -> message.append(". ").append(withoutEnd(detail)));
        server.map(ServerErrorMessage::getHint)
                .ifPresent(hint -> message.append(". To do: ").append(hint));
        String sqlState = Optional.ofNullable(e.getSQLState()).orElse("");
        return new SqlScriptException(message.toString(), script.name(), sqlState, e);
    }

    private static String withoutEnd(String sentence) {
        return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
    }
}
