package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The supporting tables of one outbox, as they were when the store was opened. Each static method is one query of the catalog, which
 * needs no privilege and waits for no lock. A user's own outbox has a store too, with few tables or none.
 */
public final class OutboxStore {

    private static final String HOME = Home.oidSql("outbox_schema", "outbox");

    private static final String GIVEN = "(SELECT ?::name AS outbox_schema, ?::name AS outbox) AS given";

    /** Describes the relations {@code r} that a subquery has found, unless they lack their marker column. A standby cannot read unlogged ones. */
    private static final String DESCRIBE = """
            SELECT outbox_schema, outbox, kind,
                ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = r.oid AND attnum > 0 AND NOT attisdropped),
                CASE WHEN has_schema_privilege(n.oid, 'USAGE') AND (relpersistence = 'p' OR NOT pg_is_in_recovery()) THEN ARRAY(
                    SELECT 'USAGE'
                    UNION ALL SELECT p FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p WHERE has_table_privilege(r.oid, p)
                    UNION ALL SELECT p || ' ' || attname FROM pg_attribute, unnest('{SELECT,UPDATE}'::text[]) p
                    WHERE attrelid = r.oid AND attacl IS NOT NULL AND has_column_privilege(r.oid, attnum, p)) ELSE '{}' END,
                r.relowner = o.relowner, pg_has_role(o.relowner, r.relowner, 'MEMBER'), pg_has_role(r.relowner, 'USAGE'),
                ARRAY(SELECT pubname::text FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = o.oid),
                nspname, r.oid, relrowsecurity
            FROM (%%s) AS r JOIN pg_namespace n ON n.oid = r.relnamespace
            LEFT JOIN LATERAL (
                SELECT oid, %s AS relowner FROM pg_class c
                WHERE relname = outbox AND relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = outbox_schema) OFFSET 0) AS o ON true
            WHERE EXISTS (SELECT FROM pg_attribute WHERE attrelid = r.oid AND attname = marker OFFSET 0)
            ORDER BY 1, 2""".formatted(SupportingTable.ownerSql("c"));

    /** {@code OFFSET 0} keeps the planner from scanning the catalog, here and above. */
    private static final String OF_OUTBOX = DESCRIBE.formatted("""
            SELECT c.*, outbox_schema, outbox, kind, marker FROM (SELECT *, %s AS home FROM %s OFFSET 0) AS located,
            unnest(?::text[], ?::text[], ?::name[]) AS wanted (kind, name, marker),
            LATERAL (SELECT oid, relnamespace, relowner, relpersistence, relrowsecurity FROM pg_class
                WHERE relname = name AND relnamespace = home OFFSET 0) AS c""".formatted(HOME, GIVEN));

    /** Omits a table that an earlier release has created beside an outbox whose tables were moved. */
    private static final String OF_KIND = """
            SELECT * FROM (
                SELECT named.*, %s AS outbox_schema FROM (
                    SELECT oid, relnamespace, relowner, relpersistence, relrowsecurity,
                        left(relname, -length('%%1$s'))::name AS outbox, '%%2$s' AS kind, '%%3$s'::name AS marker
                    FROM pg_class WHERE right(relname, length('%%1$s')) = '%%1$s' AND relname <> '%%1$s' AND relkind = '%%4$s' %%5$s OFFSET 0) AS named
                JOIN pg_namespace n ON n.oid = relnamespace OFFSET 0) AS located
            WHERE relnamespace = %s""".formatted(Home.outboxSchemaSql("n", "outbox"), HOME);

    private static final String LOCATE = "SELECT nspname FROM " + GIVEN + " JOIN pg_namespace n ON n.oid = " + HOME;

    private static final String NAMED =
            "SELECT FROM " + GIVEN + " JOIN pg_class c ON relnamespace = " + HOME + " WHERE relname = ?::name AND ";

    private record Name(String schema, String table) implements QualifiedName {}

    private final Connection connection;
    private final Home home;
    private final List<StoredTable> found;

    private OutboxStore(Connection connection, QualifiedName outbox, SupportingTable... kinds) throws SQLException {
        this.connection = connection;
        this.found = Jdbc.list(
                connection,
                OF_OUTBOX,
                OutboxStore::describe,
                outbox.schema(),
                outbox.table(),
                Arrays.stream(kinds).map(SupportingTable::name).toArray(String[]::new),
                Arrays.stream(kinds).map(kind -> kind.nameBeside(outbox)).toArray(String[]::new),
                Arrays.stream(kinds).map(kind -> kind.marker).toArray(String[]::new));
        this.home = found.isEmpty()
                ? locate(connection, outbox)
                : new Home(found.get(0).home().schema(), outbox);
    }

    public static Home locate(Connection connection, QualifiedName outbox) throws SQLException {
        String schema = Jdbc.first(connection, LOCATE, row -> row.getString(1), outbox.schema(), outbox.table())
                .orElse(outbox.schema());
        return new Home(schema, outbox);
    }

    public static OutboxStore open(Connection connection, QualifiedName outbox) throws SQLException {
        return new OutboxStore(connection, outbox, SupportingTable.values());
    }

    /** Reads only one table, for a caller that needs no other. */
    public static StoredTable probe(Connection connection, QualifiedName outbox, SupportingTable kind)
            throws SQLException {
        return new OutboxStore(connection, outbox, kind).table(kind);
    }

    /** Reads only the slot registry and its log. */
    public static SlotTable slots(Connection connection, QualifiedName outbox) throws SQLException {
        return new OutboxStore(connection, outbox, SupportingTable.SLOT, SupportingTable.SLOT_LOG).slots();
    }

    /** Finds this table of every outbox in the database, in the order of their names. A view in a table's place does not count. */
    public static List<StoredTable> search(Connection connection, SupportingTable kind) throws SQLException {
        return search(connection, kind, "");
    }

    /** The same among the relations of these unqualified names, without a scan of the catalog. */
    public static List<StoredTable> search(Connection connection, SupportingTable kind, List<String> names)
            throws SQLException {
        return search(connection, kind, "AND relname = ANY (?::name[])", (Object) names.toArray(String[]::new));
    }

    /** Whether the table has rows, or had some since its last vacuum. */
    public static boolean mayHaveRows(Connection connection, QualifiedName outbox, SupportingTable kind)
            throws SQLException {
        return Jdbc.first(
                        connection,
                        NAMED + "pg_relation_size(c.oid) > 0",
                        row -> true,
                        outbox.schema(),
                        outbox.table(),
                        kind.nameBeside(outbox))
                .isPresent();
    }

    /** Whether the table exists, and another role may insert into it. A role that the server does not know may. */
    public static boolean admitsInserts(Connection connection, QualifiedName outbox, SupportingTable kind, String role)
            throws SQLException {
        String permitted =
                "has_table_privilege((SELECT oid FROM pg_roles WHERE rolname = ?), c.oid, 'INSERT') IS NOT FALSE";
        return Jdbc.first(
                        connection,
                        NAMED + permitted,
                        row -> true,
                        outbox.schema(),
                        outbox.table(),
                        kind.nameBeside(outbox),
                        role)
                .isPresent();
    }

    public StoredTable table(SupportingTable kind) {
        return found.stream()
                .filter(table -> table.kind() == kind)
                .findFirst()
                .orElseGet(
                        () -> new StoredTable(home, 0, kind, Set.of(), Set.of(), false, false, false, Set.of(), false));
    }

    public boolean canRead(SupportingTable... kinds) {
        return Arrays.stream(kinds).allMatch(kind -> table(kind).isReadable());
    }

    public SlotTable slots() {
        return new SlotTable(connection, table(SupportingTable.SLOT), table(SupportingTable.SLOT_LOG));
    }

    public Connection connection() {
        return connection;
    }

    public Home home() {
        return home;
    }

    private static List<StoredTable> search(
            Connection connection, SupportingTable kind, String condition, @Nullable Object... values)
            throws SQLException {
        String relkind = kind == SupportingTable.WAITING ? "v" : "r";
        String relations = OF_KIND.formatted(kind.suffix(), kind.name(), kind.marker, relkind, condition);
        return Jdbc.list(connection, DESCRIBE.formatted(relations), OutboxStore::describe, values);
    }

    private static StoredTable describe(ResultSet row) throws SQLException {
        return new StoredTable(
                new Home(row.getString(10), new Name(row.getString(1), row.getString(2))),
                row.getLong(11),
                SupportingTable.valueOf(row.getString(3)),
                texts(row, 4),
                texts(row, 5),
                row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(8),
                texts(row, 9),
                row.getBoolean(12));
    }

    private static Set<String> texts(ResultSet row, int column) throws SQLException {
        return Set.copyOf(List.of((String[]) row.getArray(column).getArray()));
    }
}
