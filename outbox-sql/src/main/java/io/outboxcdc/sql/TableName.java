package io.outboxcdc.sql;

import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.QualifiedName;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A schema and a table, spelled as in the catalog. The tables and functions that support an outbox or inbox are in its
 * schema and are named {@code <table>_<suffix>}.
 */
public record TableName(String schema, String table) implements QualifiedName {

    /** The outbox of the scripts as shipped. */
    public static final TableName OUTBOX = new TableName("public", "outbox");

    /** The inbox of the scripts as shipped. */
    public static final TableName INBOX = new TableName("public", "inbox");

    private static final int MAX_IDENTIFIER_BYTES = 63;
    private static final String PART = "(\"(?:[^\"]|\"\"){1,63}\"|[\\p{L}\\p{N}_$-]+)";
    private static final Pattern QUALIFIED = Pattern.compile("(?:" + PART + "\\.)?" + PART);
    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*");
    private static final Pattern UPPER_CASE = Pattern.compile("[A-Z]+");
    private static final Pattern OUTBOX_REFERENCE = Pattern.compile(
            "(?<quote>'?)\\b(?<schema>public|outbox_cdc)\\.outbox(?<suffix>_\\w*|\\b)|'public\\.%I'|'outbox upkeep'");
    private static final Pattern INBOX_REFERENCE =
            Pattern.compile("(?<quote>'?)\\b(?<schema>public)\\.inbox(?<suffix>_\\w+|\\b)");

    public TableName {
        if (schema.isEmpty() || table.isEmpty() || (schema + table).indexOf('\0') >= 0) {
            throw new IllegalArgumentException("A schema or table name must not be empty or contain U+0000.");
        }
    }

    /**
     * Reads {@code table} or {@code schema.table} as SQL does: unquoted parts are folded to lower case. The default schema is
     * {@code public}.
     *
     * @throws IllegalArgumentException when the text is not such a name
     */
    public static TableName parse(String text) {
        return parse(text, "public");
    }

    /** Like {@link #parse(String)}, with another default schema. */
    public static TableName parse(String text, String defaultSchema) {
        Matcher parts = parts(text);
        return new TableName(parts.group(1) == null ? defaultSchema : unquote(parts.group(1)), unquote(parts.group(2)));
    }

    /** Quotes a name that {@link #parse(String)} accepts, without adding a schema. */
    public static String toSql(String text) {
        TableName name = parse(text);
        return parts(text).group(1) == null ? quote(name.table) : name.sql();
    }

    /** Both parts as quoted identifiers. */
    public String sql() {
        return quote(schema) + "." + quote(table);
    }

    /** Both parts without quotes, as Debezium matches them against its include lists. */
    public String unquoted() {
        return schema + "." + table;
    }

    /** {@link #sql} as a string literal, for {@code regclass} arguments. Prefer a statement parameter. */
    public String literal() {
        return openLiteral(sql()) + "'";
    }

    /** The text whose hash identifies the advisory locks that this outbox's writers share with the polling relay. */
    public String relayLockKey() {
        return equals(OUTBOX) ? "public.outbox" : sql();
    }

    /** The text whose hash identifies the advisory lock that serializes the maintenance of this outbox. */
    public String maintenanceLockKey() {
        return (equals(OUTBOX) ? "outbox" : sql()) + " upkeep";
    }

    /** An object beside this table: for the suffix {@code message}, that of {@code public.inbox} is {@code public.inbox_message}. */
    public TableName related(String suffix) {
        return new TableName(schema, table + "_" + suffix);
    }

    /** Where a supporting table is, or would be created. For this project's own programs; not part of the API. */
    public TableName related(Connection connection, SupportingTable kind) throws SQLException {
        return new TableName(OutboxStore.locate(connection, this).schema(), kind.nameBeside(this));
    }

    /** The name for messages and configuration files; {@link #parse} reads it back. Use {@link #sql} in statements. */
    @Override
    public String toString() {
        return readable(schema) + "." + readable(table);
    }

    /** Quotes any identifier, such as a column, a role or a publication. */
    public static String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    private static Matcher parts(String text) {
        Matcher parts = QUALIFIED.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a table name. Give it as table or schema.table, with"
                            + " double quotes around a part that has capitals or special characters.");
        }
        return parts;
    }

    /**
     * Replaces references to the standard outbox or inbox with this table. The installation scripts need this, because they are
     * plain SQL without placeholders.
     */
    String replaceStandardNames(String sql, boolean isInbox) {
        if (equals(isInbox ? INBOX : OUTBOX)) {
            return sql;
        }
        Matcher reference = (isInbox ? INBOX_REFERENCE : OUTBOX_REFERENCE).matcher(sql);
        return reference.replaceAll(match -> Matcher.quoteReplacement(replacement(reference)));
    }

    private String replacement(Matcher reference) {
        return switch (reference.group()) {
            case "'public.%I'" -> openLiteral(quote(schema).replace("%", "%%")) + ".%I'";
            case "'outbox upkeep'" -> openLiteral(sql()) + " upkeep'";
            default -> {
                String where = reference.group("schema").equals("public")
                        ? schema
                        : Home.own(this).schema();
                String name = new TableName(where, table + reference.group("suffix")).sql();
                yield reference.group("quote").isEmpty() ? name : openLiteral(name);
            }
        };
    }

    private static String openLiteral(String text) {
        return "'" + text.replace("'", "''");
    }

    private static String readable(String identifier) {
        return PLAIN.matcher(identifier).matches() ? identifier : quote(identifier);
    }

    private static String unquote(String part) {
        // PostgreSQL folds ASCII letters only.
        String name = part.startsWith("\"")
                ? part.substring(1, part.length() - 1).replace("\"\"", "\"")
                : UPPER_CASE.matcher(part).replaceAll(letters -> letters.group().toLowerCase(Locale.ROOT));
        if (name.getBytes(StandardCharsets.UTF_8).length > MAX_IDENTIFIER_BYTES) {
            throw new IllegalArgumentException("The name '" + name + "' exceeds PostgreSQL's limit of 63 bytes.");
        }
        return name;
    }
}
