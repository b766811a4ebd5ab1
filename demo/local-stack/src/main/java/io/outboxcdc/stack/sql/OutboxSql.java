package io.outboxcdc.stack.sql;

import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The original API of {@link SqlScripts}. Script failures are {@link OutboxSqlException}s.
 *
 * @deprecated use {@link SqlScripts}
 */
@Deprecated
public final class OutboxSql {

    private final SqlScripts scripts;

    private OutboxSql(SqlScripts scripts) {
        this.scripts = scripts;
    }

    /** See {@link SqlScripts#inFolder}. */
    public static OutboxSql inFolder(Path folder) {
        try {
            return new OutboxSql(SqlScripts.inFolder(folder));
        } catch (SqlScriptException e) {
            throw new OutboxSqlException(e);
        }
    }

    /** See {@link SqlScripts#only}. */
    public OutboxSql only(String name) {
        return new OutboxSql(scripts.only(name));
    }

    /** See {@link SqlScripts#with}. */
    public OutboxSql with(String setting, String value) {
        return new OutboxSql(scripts.with(setting, value));
    }

    /** See {@link SqlScripts#applyTo}. */
    public List<AppliedScript> applyTo(Connection connection) throws SQLException {
        try {
            return scripts.applyTo(connection).stream()
                    .map(script -> new AppliedScript(script.name(), script.notices()))
                    .toList();
        } catch (SqlScriptException e) {
            throw new OutboxSqlException(e);
        }
    }
}
