package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.replay.EventTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The column values that a redrive replaces. */
public record Corrections(Map<String, String> values, List<String> nulls) {

    /** A correction does not fit the selected letters or their table. */
    public static final class InvalidException extends OperationException {
        InvalidException(String message) {
            super(message);
        }
    }

    Set<String> columns() {
        return Stream.concat(values.keySet().stream(), nulls.stream()).collect(Collectors.toSet());
    }

    /** Such a correction also fits the events that are held after a letter, since they have its type. */
    public boolean changeOnlyType(LetterSource source) {
        return source.tables().stream()
                .allMatch(table -> columns()
                        .equals(Set.of(table.column(ColumnRole.AGGREGATE_TYPE).name())));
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
            List<String> settable = EventTable.settableColumns(table);
            for (String column : columns()) {
                if (!settable.contains(column)) {
                    throw new InvalidException("--set: cannot set " + column + " in " + table.name() + ". Choose from "
                            + String.join(", ", settable) + ".");
                }
                requireType(source, Objects.requireNonNull(table.columns().get(column)));
            }
            if (of(table, ColumnRole.ID).isPresent()
                    && !Sql.isTrue(
                            source.connection(),
                            "SELECT count(*) = 1 AND bool_and(event_id = '') FROM letter WHERE selected")) {
                throw new InvalidException(
                        "--set: a redrive keeps ids. An id can be set only for a single letter that has none.");
            }
        }
    }

    /** An SQL expression per replaced column. */
    Map<String, String> expressions(MappedTable table) {
        Map<String, String> expressions = new HashMap<>();
        values.forEach((column, value) -> expressions.put(column, Sql.literal(value)));
        nulls.forEach(column -> expressions.put(column, "NULL"));
        return expressions;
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
            throw new InvalidException(
                    "--set: the value for " + column.name() + " is not a valid " + column.type() + ".");
        }
    }
}
