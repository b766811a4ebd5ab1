package io.outboxcdc.sql.internal.task.store;

import java.util.HexFormat;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The schema that has an outbox's supporting tables and routines. The scripts create one for each outbox. Before 0.13.0 they used the
 * outbox's schema, as the repairs of a user's own table without scripts do. {@link OutboxStore#locate} finds out which applies.
 */
public record Home(String schema, QualifiedName outbox) {

    private static final String OWN_SQL = """
            CASE WHEN %1$s = 'public' THEN %2$s || '_cdc'
                WHEN octet_length(convert_to(%2$s || '_cdc_' || %1$s, 'UTF8')) < 64 THEN %2$s || '_cdc_' || %1$s
                ELSE %2$s || '_cdc_' || left(md5(convert_to(%1$s, 'UTF8')), 12) END""";

    /** A schema that has a table of the outbox's name is that table's, whatever the schema is called. */
    private static final String WITHOUT_OUTBOX =
            "NOT EXISTS (SELECT FROM pg_class beside WHERE (beside.relnamespace, beside.relname) = (%s, (%s)::name) OFFSET 0)";

    /** The scripts' schema: {@code outbox_cdc} for {@code public.outbox}, and {@code events_cdc_shop} for {@code shop.events}. */
    public static Home own(QualifiedName outbox) {
        String stem = outbox.table() + "_cdc";
        String name = outbox.schema().equals("public") ? stem : stem + "_" + outbox.schema();
        if (name.getBytes(UTF_8).length > SupportingTable.MAX_NAME_BYTES) {
            long md5 = UUID.nameUUIDFromBytes(outbox.schema().getBytes(UTF_8)).getMostSignificantBits();
            name = stem + "_" + HexFormat.of().toHexDigits(md5).substring(0, 12);
        }
        return new Home(name, outbox);
    }

    /** For a catalog query: the OID of the home of the outbox whose schema and name these two expressions give. */
    public static String oidSql(String schema, String table) {
        return """
                coalesce((SELECT home.oid FROM pg_namespace home WHERE home.nspname = (%s)::name AND %s AND EXISTS (
                        SELECT FROM pg_proc WHERE (pronamespace, proname) = (home.oid, (%s || '_adopt')::name) OFFSET 0)),
                    (SELECT home.oid FROM pg_namespace home WHERE home.nspname = (%s)::name))""".formatted(
                        OWN_SQL.formatted(schema, table), WITHOUT_OUTBOX.formatted("home.oid", table), table, schema);
    }

    /** The same for the outbox of a {@code pg_class} alias. */
    public static String oidSql(String outbox) {
        return oidSql(
                "(SELECT nspname FROM pg_namespace WHERE oid = " + outbox + ".relnamespace)", outbox + ".relname");
    }

    /** For a catalog query: the schema of the outbox with the name {@code table}, whose home is this {@code pg_namespace} alias. */
    public static String outboxSchemaSql(String home, String table) {
        return """
                CASE WHEN NOT starts_with(%1$s.nspname, %2$s || '_cdc') OR NOT %3$s THEN %1$s.nspname
                    WHEN %1$s.nspname = %2$s || '_cdc' THEN 'public'
                    ELSE coalesce((SELECT s.nspname FROM pg_namespace s WHERE s.nspname = substr(%1$s.nspname, length(%2$s) + 6)::name),
                        (SELECT min(s.nspname) FROM pg_namespace s WHERE %4$s = %1$s.nspname), %1$s.nspname) END::name""".formatted(
                home, table, WITHOUT_OUTBOX.formatted(home + ".oid", table), OWN_SQL.formatted("s.nspname", table));
    }

    /** The qualified name for a message. */
    public String name(SupportingTable kind) {
        return schema + "." + kind.nameBeside(outbox);
    }

    /** The quoted and qualified name. */
    public String sql(SupportingTable kind) {
        return SupportingTable.quote(schema, kind.nameBeside(outbox));
    }

    /** The quoted and qualified name of another object, such as the function {@code keep_rows}. */
    public String sql(String suffix) {
        return SupportingTable.quote(schema, outbox.table() + "_" + suffix);
    }
}
