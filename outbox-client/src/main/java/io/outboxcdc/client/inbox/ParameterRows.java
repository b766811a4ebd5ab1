package io.outboxcdc.client.inbox;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Passes objects to a statement as the rows of a {@code FROM} item. Several rows become one array per column. A single row becomes
 * plain parameters, because unnesting and sorting arrays would cost the server about as much as the write itself.
 */
final class ParameterRows<T> {
    private final List<T> rows;
    private final StringJoiner columns;
    private final List<Object> values = new ArrayList<>();

    ParameterRows(List<T> rows) {
        this.rows = rows;
        this.columns =
                rows.size() == 1 ? new StringJoiner(", ", "(VALUES (", "))") : new StringJoiner(", ", "unnest(", ")");
    }

    /** Adds a column of an SQL type. Its values are sent as text. */
    ParameterRows<T> column(String type, Function<T, Object> value) {
        if (rows.size() == 1) {
            columns.add("?::" + type);
            values.add(value.apply(rows.get(0)).toString());
        } else {
            // The subquery hides the array's length. PostgreSQL would plan a query for a short array at each execution.
            columns.add("(SELECT ?::" + type + "[])");
            values.add(rows.stream().map(value).map(Object::toString).toArray(String[]::new));
        }
        return this;
    }

    String sql() {
        return columns.toString();
    }

    /** The statement's parameters: those of {@link #sql()} between its others. */
    List<Object> values(List<Object> preceding, List<Object> following) {
        List<Object> all = new ArrayList<>(preceding);
        all.addAll(values);
        all.addAll(following);
        return all;
    }
}
