package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * What the catalog said about one supporting table, and about the session's role.
 *
 * @param columns empty if the table does not exist, or is a user's own
 * @param privileges such as {@code USAGE} of its schema, {@code DELETE}, or {@code UPDATE receipt} for one column
 * @param ownedLikeOutbox whether it has the outbox's {@link SupportingTable#ownerSql acting owner}. Otherwise another role may have created it, to have its code run
 * @param ownedByOutboxRole whether the outbox's owner is at least a member of its owner
 * @param ownedBySession whether the session's role has its owner's privileges
 * @param publications those to which the outbox was added by name
 */
public record StoredTable(
        Home home,
        long oid,
        SupportingTable kind,
        Set<String> columns,
        Set<String> privileges,
        boolean ownedLikeOutbox,
        boolean ownedByOutboxRole,
        boolean ownedBySession,
        Set<String> publications,
        boolean hasRowSecurity) {

    private static final String SCHEMA_NOW =
            "SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ?::bigint::oid AND relname = ?::name";

    /** The same table under its current name. An upgrade can move it to another schema while a task runs. */
    public StoredTable follow(Connection connection) throws SQLException {
        String schema = Jdbc.first(connection, SCHEMA_NOW, row -> row.getString(1), oid, kind.nameBeside(outbox()))
                .orElse(home.schema());
        return new StoredTable(
                new Home(schema, outbox()),
                oid,
                kind,
                columns,
                privileges,
                ownedLikeOutbox,
                ownedByOutboxRole,
                ownedBySession,
                publications,
                hasRowSecurity);
    }

    public QualifiedName outbox() {
        return home.outbox();
    }

    public boolean exists() {
        return !columns.isEmpty();
    }

    /** Older scripts, and so a backup from before an upgrade, lack columns. */
    public boolean has(String column) {
        return columns.contains(column);
    }

    /** Whether it exists, and the role may select all its columns. */
    public boolean isReadable() {
        return allows("SELECT");
    }

    public boolean allows(String privilege) {
        return privileges.contains(privilege);
    }

    /** Whether the column exists, and the role has {@code SELECT} or {@code UPDATE} on it. */
    public boolean allows(String privilege, String column) {
        return has(column) && (allows(privilege) || allows(privilege + " " + column));
    }

    /** The quoted and qualified name. */
    public String sql() {
        return home.sql(kind);
    }

    /** The quoted and qualified name of another object of the outbox, such as the function {@code keep_rows}. */
    public String related(String suffix) {
        return home.sql(suffix);
    }

    /** The outbox's schema and name, in the caller's type. */
    public <T> T outbox(BiFunction<String, String, T> type) {
        return type.apply(outbox().schema(), outbox().table());
    }
}
