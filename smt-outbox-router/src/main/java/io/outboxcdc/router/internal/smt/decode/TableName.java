package io.outboxcdc.router.internal.smt.decode;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** A schema-qualified table name. */
public record TableName(String schema, String table) {

    /**
     * Extracts the table from Debezium's {@code prefix.schema.table}: a topic name, or a schema name without its
     * {@code .Key} or {@code .Envelope} suffix. The prefix may contain dots, but a table name with a dot is split
     * incorrectly.
     */
    static Optional<TableName> lastPartsOf(@Nullable String name) {
        if (name == null) {
            return Optional.empty();
        }
        int table = name.lastIndexOf('.');
        int schema = name.lastIndexOf('.', table - 1);
        if (table <= 0) {
            return Optional.empty();
        }
        return Optional.of(new TableName(name.substring(schema + 1, table), name.substring(table + 1)));
    }

    @Override
    public String toString() {
        return schema + "." + table;
    }
}
