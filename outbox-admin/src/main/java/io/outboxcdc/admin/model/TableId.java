package io.outboxcdc.admin.model;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
/** A table's schema and name exactly as the catalog stores them. */
public record TableId(String schema, String name) {

    private static final String PART = "(\"(?:[^\"]|\"\")+\"|[^.\"]+)";
    private static final Pattern QUALIFIED = Pattern.compile("(?:" + PART + "\\.)?" + PART);

    /**
     * Parses a name as SQL does: unquoted parts are folded to lower case. The default schema is {@code public}.
     *
     * @throws IllegalArgumentException if the text is not a table name
     */
    public static TableId parse(String sql) {
        Matcher parts = QUALIFIED.matcher(sql.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("Invalid table name " + sql + ". Use table or schema.table.");
        }
        return new TableId(parts.group(1) == null ? "public" : unquote(parts.group(1)), unquote(parts.group(2)));
    }

    /** Quotes any SQL identifier. */
    public static String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    private static String unquote(String part) {
        return part.startsWith("\"")
                ? part.substring(1, part.length() - 1).replace("\"\"", "\"")
                : part.toLowerCase(Locale.ROOT);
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
