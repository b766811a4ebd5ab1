package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.sql.TableName;

import java.util.List;

/** Collects findings about one object. */
record Findings(List<Problem> all, String object) {

    Findings on(String other) {
        return new Findings(all, other);
    }

    void add(Problem.Level severity, String code, String problem, String fix) {
        all.add(new Problem(code, severity, object, problem, fix));
    }

    void critical(String code, String problem, String fix) {
        add(Problem.Level.CRITICAL, code, problem, fix);
    }

    void error(String code, String problem, String fix) {
        add(Problem.Level.ERROR, code, problem, fix);
    }

    void warn(String code, String problem, String fix) {
        add(Problem.Level.WARNING, code, problem, fix);
    }

    void info(String code, String problem, String fix) {
        add(Problem.Level.INFO, code, problem, fix);
    }

    void errorIf(boolean error, String code, String problem, String fix) {
        add(error ? Problem.Level.ERROR : Problem.Level.WARNING, code, problem, fix);
    }

    /** An identifier for the SQL in a fix, quoted only where necessary. */
    static String sql(String name) {
        return name.matches("[a-z_][a-z0-9_]*") ? name : TableName.quote(name);
    }

    static String sql(TableName table) {
        return sql(table.schema()) + "." + sql(table.table());
    }
}
