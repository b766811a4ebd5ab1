package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects findings about one object. */
public record Findings(List<Problem> all, String object) {

    /** Runs checks, and returns what they found. */
    public static List<Problem> of(String object, Consumer<Findings> checks) {
        Findings out = new Findings(new ArrayList<>(), object);
        checks.accept(out);
        return out.all;
    }

    public Findings on(String other) {
        return new Findings(all, other);
    }

    public void add(Problem.Level severity, String code, String problem, String fix) {
        all.add(new Problem(code, severity, object, problem, fix));
    }

    public void critical(String code, String problem, String fix) {
        add(Problem.Level.CRITICAL, code, problem, fix);
    }

    public void error(String code, String problem, String fix) {
        add(Problem.Level.ERROR, code, problem, fix);
    }

    public void warn(String code, String problem, String fix) {
        add(Problem.Level.WARNING, code, problem, fix);
    }

    public void info(String code, String problem, String fix) {
        add(Problem.Level.INFO, code, problem, fix);
    }

    public void errorIf(boolean error, String code, String problem, String fix) {
        add(error ? Problem.Level.ERROR : Problem.Level.WARNING, code, problem, fix);
    }

    /** An identifier for the SQL in a fix, quoted only where necessary. */
    public static String sql(String name) {
        return name.matches("[a-z_][a-z0-9_]*") ? name : TableName.quote(name);
    }

    public static String sql(TableName table) {
        return sql(table.schema()) + "." + sql(table.table());
    }
}
