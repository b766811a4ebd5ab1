package io.outboxcdc.sql.internal.task.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The tables that support an outbox. Each is in its {@link Home}, and is named {@code <outbox>_<constant>} in lower case. */
public enum SupportingTable {
    SCHEMA_VERSION("script"),
    SLOT("registered_lsn"),
    SLOT_LOG("to_lsn"),
    SERVER_OFFSET("offset_val"),

    DELETION("passed_lsn"),
    UPKEEP("retention"),
    RETENTION_MARK("only_row"),
    PARTITION("sealed_lsn"),

    KEPT_ROW("kept_at"),
    KEPT_COPY("columns"),
    LARGE_ROW("row_xmin"),
    LETTER_SCAN("next_offset"),

    PRESENCE("instance"),
    HELD("hold_key"),
    HOLD_SCHEMA("schema_id"),
    HOLD_READER("slot_name"),
    HOLD_DECISION("decision"),
    /** The only view. */
    WAITING("releasing"),

    AUDIT_STATE("routed_xid"),
    AUDIT_MARK("before_xid"),
    AUDIT_EVENT("found_at"),

    SHARD("leased_until"),
    RELAY("alive_until"),
    RELAY_TOPIC("topic"),

    // The repairs create the rest on first use, also beside a user's own table.
    DEAD_LETTER("letter_fingerprint"),
    ORIGIN("first_xact"),
    RECOVERY("list_id"),
    RECOVERY_PAGE("list_id"),
    RECOVERY_STOP("slot_name");

    static final int MAX_NAME_BYTES = 63;

    /** A column that the table has had in every release. It tells ours from a user's table of the same name. */
    final String marker;

    SupportingTable(String marker) {
        this.marker = marker;
    }

    /** What follows the outbox's name, such as {@code _slot}. */
    public String suffix() {
        return "_" + name().toLowerCase(Locale.ROOT);
    }

    /** The unqualified name. The scripts refuse an outbox whose name leaves no room, but a user's own may be that long. */
    public String nameBeside(QualifiedName outbox) {
        return switch (this) {
            case DEAD_LETTER, ORIGIN, RECOVERY_PAGE -> stem(outbox) + suffix();
            case RECOVERY, RECOVERY_STOP -> RECOVERY_PAGE.stem(outbox) + suffix();
            default -> outbox.table() + suffix();
        };
    }

    /** The quoted and qualified name, whether or not the table exists. It asks the catalog for the schema. */
    public String sql(Connection connection, QualifiedName outbox) throws SQLException {
        return OutboxStore.locate(connection, outbox).sql(this);
    }

    /** For a catalog query: whether the outbox of this {@code pg_class} alias has the table. */
    public String existsSql(String outbox) {
        return """
                EXISTS (SELECT FROM pg_class supporting JOIN pg_attribute ON attrelid = supporting.oid AND attname = '%s'
                    WHERE (supporting.relnamespace, supporting.relname) = (%s, (%s.relname || '%s')::name))""".formatted(marker, Home.oidSql(outbox), outbox, suffix());
    }

    /**
     * For a catalog query: the role that acts as the owner of this {@code pg_class} alias, and so owns its supporting tables. An adopted
     * outbox stays the application's. Its grant of TRIGGER, which lets a role run code in every write, names ours.
     */
    public static String ownerSql(String outbox) {
        return """
                coalesce((SELECT grantee FROM aclexplode(%1$s.relacl) WHERE privilege_type = 'TRIGGER'
                    AND pg_get_userbyid(grantee) ~ '(^|_)outbox_owner$' ORDER BY grantee <> %1$s.relowner LIMIT 1), %1$s.relowner)""".formatted(outbox);
    }

    static String quote(String schema, String name) {
        return '"' + schema.replace("\"", "\"\"") + "\".\"" + name.replace("\"", "\"\"") + '"';
    }

    private String stem(QualifiedName outbox) {
        String name = outbox.table() + suffix();
        return name.getBytes(UTF_8).length > MAX_NAME_BYTES
                ? "outbox_" + Integer.toHexString(name.hashCode())
                : outbox.table();
    }
}
