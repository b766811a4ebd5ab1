package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import org.postgresql.util.PasswordUtil;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Base64;

/** Compares a password with the one that a role has now. */
record CurrentPassword(DatabaseAddress address, String role) {

    private static final String HASH = "SELECT rolpassword FROM pg_authid WHERE rolname = ? AND rolpassword <> ''";

    /** The maintenance and recovery logins are created with their passwords. The scripts create the others without one. */
    private static final String IN_USE = """
            SELECT rolname ~ '_(maintenance|recovery)$' OR EXISTS (SELECT FROM pg_stat_activity WHERE usename = rolname)
            FROM pg_roles WHERE rolname = ?""";

    /** Whether the role has another password. Only a superuser can read it, so for anyone else a failed login decides. */
    boolean differsFrom(Connection connection, String password) throws SQLException {
        if (!Sql.isTrue(connection, "SELECT has_table_privilege('pg_catalog.pg_authid', 'SELECT')")) {
            return Sql.isTrue(connection, IN_USE, role) && !logsIn(password);
        }
        for (String hash : Sql.texts(connection, HASH, role)) {
            if (!hash.equals(hashedLike(hash, password))) {
                return true;
            }
        }
        return false;
    }

    /** A login alone proves nothing if the server trusts this host. */
    boolean isProvenToBe(String password) {
        return logsIn(password) && !logsIn(password + "-other");
    }

    private String hashedLike(String hash, String password) throws SQLException {
        if (hash.startsWith("md5")) {
            return PasswordUtil.encodePassword(role, password.toCharArray(), "md5");
        }
        // SCRAM-SHA-256$ITERATIONS:SALT$STORED_KEY:SERVER_KEY
        String[] parts = hash.split("[$:]", -1);
        return PasswordUtil.encodeScramSha256(
                password.toCharArray(),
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
