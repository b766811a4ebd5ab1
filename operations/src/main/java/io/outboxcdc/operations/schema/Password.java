package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import org.postgresql.PGConnection;
import org.postgresql.util.PasswordUtil;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Base64;

/** The password that a role is to have. */
record Password(DatabaseAddress address, String role, String text, boolean generated) {

    private static final String HASH = "SELECT rolpassword FROM pg_authid WHERE rolname = ? AND rolpassword <> ''";

    /** The maintenance and recovery logins are created with their passwords. The scripts create the others without one. */
    private static final String IN_USE = """
            SELECT rolname ~ '_(maintenance|recovery)$' OR EXISTS (SELECT FROM pg_stat_activity WHERE usename = rolname)
            FROM pg_roles WHERE rolname = ?""";

    /**
     * Whether the role has another password. Only a superuser can read it. For anyone else a failed login decides, and a generated
     * password is only for a new role.
     */
    boolean replacesAnother(Connection connection) throws SQLException {
        if (!Sql.isTrue(connection, "SELECT has_table_privilege('pg_catalog.pg_authid', 'SELECT')")) {
            return generated
                    ? Sql.hasRows(connection, IN_USE, role)
                    : Sql.isTrue(connection, IN_USE, role) && !logsIn(text);
        }
        for (String hash : Sql.texts(connection, HASH, role)) {
            if (!hash.equals(hashedLike(hash))) {
                return true;
            }
        }
        return false;
    }

    /** A login alone proves nothing if the server trusts this host. */
    boolean isProvenToBeSet() {
        return logsIn(text) && !logsIn(text + "-other");
    }

    /** Unless {@code plain} is set, the driver sends only a hash, so that the password cannot reach the server's log. */
    void set(Connection connection, boolean plain) throws SQLException {
        PGConnection driver = connection.unwrap(PGConnection.class);
        if (!plain) {
            driver.alterUserPassword(role, text.toCharArray(), null);
            return;
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("ALTER ROLE " + role + " PASSWORD '" + driver.escapeLiteral(text) + "'");
        }
    }

    @Override
    public String toString() {
        return "the password of " + role;
    }

    private String hashedLike(String hash) throws SQLException {
        if (hash.startsWith("md5")) {
            return PasswordUtil.encodePassword(role, text.toCharArray(), "md5");
        }
        // SCRAM-SHA-256$ITERATIONS:SALT$STORED_KEY:SERVER_KEY
        String[] parts = hash.split("[$:]", -1);
        return PasswordUtil.encodeScramSha256(
                text.toCharArray(),
                Integer.parseInt(parts[1]),
                Base64.getDecoder().decode(parts[2]));
    }

    private boolean logsIn(String password) {
        try (Connection login = new DatabaseAddress(address.url()
                        .withoutCredentials()
                        .withDefault("user", role)
                        .withDefault("password", password))
                .connect()) {
            return login.isValid(0);
        } catch (SQLException e) {
            return false;
        }
    }
}
