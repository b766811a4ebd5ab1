package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.TableName;

/** A table's schema and name exactly as the catalog stores them. */
public record TableId(String schema, String name) {

    /**
     * Parses a name as SQL does: unquoted parts are folded to lower case. The default schema is {@code public}.
     *
     * @throws IllegalArgumentException if the text is not a table name
     */
    public static TableId parse(String sql) {
        TableName parsed = TableName.parse(sql);
        return new TableId(parsed.schema(), parsed.table());
    }

    /** Quotes any SQL identifier. */
    public static String quote(String identifier) {
        return TableName.quote(identifier);
    }

    /** The quoted name, for SQL statements. */
    public String sql() {
        return quote(schema) + "." + quote(name);
    }

    /** The unquoted name, which Debezium's include lists are matched against. */
    @Override
    public String toString() {
        return schema + "." + name;
    }
}
