package io.outboxcdc.cli.deadletters;

import io.outboxcdc.admin.catalog.CatalogTable.Column;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.replay.ReplayQueue;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The column values that a redrive replaces. */
final class Corrections {

    @Option(
            names = "--set",
            paramLabel = "COLUMN=VALUE",
            description = "Correct a column in every selected row; repeatable. The value is plain text, not SQL.")
    private Map<String, String> values = new LinkedHashMap<>();

    @Option(names = "--set-null", paramLabel = "COLUMN", description = "Set a column to NULL; repeatable.")
    private List<String> nulls = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    Set<String> columns() {
        return Stream.concat(values.keySet().stream(), nulls.stream()).collect(Collectors.toSet());
    }

    /** The new value; blank for NULL. */
    Optional<String> of(MappedTable table, ColumnRole role) {
        String column = table.column(role).name();
        return nulls.contains(column) ? Optional.of("") : Optional.ofNullable(values.get(column));
    }

    /** Checks the corrections against the outboxes of the staged letters that are selected. */
    void validate(LetterSource source) throws SQLException {
        for (String target : Sql.texts(source.connection(), "SELECT DISTINCT target FROM letter WHERE selected")) {
            MappedTable table = source.tables().get(Integer.parseInt(target));
            List<String> settable = ReplayQueue.settableColumns(table);
            for (String column : columns()) {
                if (!settable.contains(column)) {
                    throw UsageError.of(
                            command,
                            "--set: cannot set " + column + " in " + table.name() + ". Choose from "
                                    + String.join(", ", settable) + ".");
                }
                requireType(source, Objects.requireNonNull(table.columns().get(column)));
            }
            if (of(table, ColumnRole.ID).isPresent()
                    && !Sql.isTrue(
                            source.connection(),
                            "SELECT count(*) = 1 AND bool_and(event_id = '') FROM letter WHERE selected")) {
                throw UsageError.of(
                        command,
                        "--set: a redrive keeps ids. An id can be set only for a single letter that has none.");
            }
        }
    }

    /** An SQL expression per replaced column. */
    Map<String, String> expressions(MappedTable table) {
        Map<String, String> expressions = new HashMap<>();
        if (isRelayed(table)) {
            // The relay marked the row as published when it sent the dead letter.
            expressions.putAll(Map.of("published_at", "NULL", "attempts", "0"));
        }
        values.forEach((column, value) -> expressions.put(column, Sql.literal(value)));
        nulls.forEach(column -> expressions.put(column, "NULL"));
        return expressions;
    }

    /** Where a connector publishes, {@code published_at} has a default. */
    static boolean isRelayed(MappedTable table) {
        Column published = table.columns().get("published_at");
        return published != null
                && !published.hasDefault()
                && table.columns().keySet().containsAll(Set.of("seq", "attempts"));
    }

    private void requireType(LetterSource source, Column column) throws SQLException {
        String value = values.get(column.name());
        try {
            if (value != null) {
                source.execute("SELECT CAST(" + Sql.literal(value) + " AS " + column.type() + ")");
            }
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("22")) {
                throw e;
            }
            throw UsageError.of(
                    command, "--set: the value for " + column.name() + " is not a valid " + column.type() + ".");
        }
    }
}
