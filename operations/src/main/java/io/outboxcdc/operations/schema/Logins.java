package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The steps after the scripts: passwords for the pipeline's logins, and write access for applications. */
public final class Logins {

    static final List<String> KINDS = List.of("cdc", "monitor", "maintenance", "recovery");

    private static final String REPLICATES =
            "SELECT rolreplication OR pg_has_role(oid, to_regrole('rds_replication'), 'MEMBER') FROM pg_roles WHERE rolname = ?";

    /** The passwords of the manual's examples, and of Compose's {@code .env}. */
    private static final Pattern EXAMPLE = Pattern.compile("change-me.*|\\.\\.\\.|cdc|monitor|upkeep");

    private final PipelineNames names;
    private final List<String> writers;
    private final Map<String, Password> passwords = new TreeMap<>();

    public Logins(PipelineNames names, List<String> writers) {
        this.names = names;
        this.writers = writers;
    }

    /** Pipelines that share a worker need different variables. */
    public static String variablePrefix(PipelineNames names) {
        return names.name().equals(PipelineNames.STANDARD.name())
                ? "OUTBOX_"
                : "OUTBOX_" + names.name().toUpperCase(Locale.ROOT).replace('-', '_') + "_";
    }

    /**
     * Takes the passwords that are exported. The other logins stay unchanged, so that each can be added when it is needed.
     *
     * @return the variables that are unset or empty
     */
    public List<String> readPasswords(Map<String, String> environment, DatabaseAddress address) {
        List<String> missing = new ArrayList<>();
        for (String kind : KINDS) {
            String password = exported(kind, environment);
            if (password.isEmpty()) {
                missing.add(variable(kind));
            } else {
                add(new Password(address, names.role(kind), password, false));
            }
        }
        if (passwords.isEmpty()) {
            throw new OperationException("--set-passwords needs a password in at least one of "
                    + String.join(", ", missing) + ". To generate them, pass --secrets-dir. Nothing was changed.");
        }
        return missing;
    }

    /** The password in a login's variable; empty if there is none. */
    String exported(String kind, Map<String, String> environment) {
        String password = environment.getOrDefault(variable(kind), "");
        if (EXAMPLE.matcher(password).matches()) {
            throw new OperationException(variable(kind) + " has a password from the manual or the demo, which anyone"
                    + " can read. Choose another, as with: openssl rand -hex 16. Nothing was changed.");
        }
        return password;
    }

    void add(Password password) {
        passwords.put(password.role(), password);
    }

    private String variable(String kind) {
        return variablePrefix(names) + (kind.equals("cdc") ? "DB" : kind.toUpperCase(Locale.ROOT)) + "_PASSWORD";
    }

    /** Checks that the writers exist, and describes each step. */
    public List<String> plan(Connection connection) throws SQLException {
        List<String> steps = new ArrayList<>();
        passwords.keySet().forEach(role -> steps.add("set the password of " + role));
        for (String writer : writers) {
            if (!exists(connection, writer)) {
                throw new OperationException(
                        "Role " + writer + " does not exist. Create it, or correct --writer. Nothing was changed.");
            }
            steps.add("grant " + names.role("writer") + " to " + writer);
        }
        return steps;
    }

    /** Fails if a login has another password, since whatever uses it could no longer reconnect. */
    public void requireNoReplacement(Connection connection) throws SQLException {
        List<String> replaced = new ArrayList<>();
        for (Map.Entry<String, Password> login : passwords.entrySet()) {
            if (login.getValue().replacesAnother(connection)) {
                replaced.add(login.getKey());
            }
        }
        if (!replaced.isEmpty()) {
            throw new OperationException("Pipeline " + names.name() + " already has other passwords for "
                    + String.join(", ", replaced) + ", and new ones would lock out its programs. Nothing was changed."
                    + " For a second service, use its own database and --name. To keep the passwords, omit"
                    + " --set-passwords or --secrets-dir. To rotate them, pass --replace-passwords.");
        }
    }

    /** Whether {@link #apply} would set a password or add a writer. */
    public boolean changesRoles(Connection connection) throws SQLException {
        return !passwords.isEmpty() || !newWriters(connection).isEmpty();
    }

    /** Runs in the caller's transaction. Fails with the statements for an administrator, if the login may not manage these roles. */
    void apply(Connection connection) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            grantAndSetPasswords(connection);
        } catch (SQLException e) {
            if (!SqlErrors.lacksPrivilege(e)) {
                throw e;
            }
            connection.rollback(before);
            if (!passwords.values().removeIf(Password::isProvenToBeSet)) {
                throw new OperationException(
                        "This login may not manage the pipeline's roles. Ask an administrator to run this in psql:\n"
                                + String.join("\n", forAdministrator(connection)),
                        e);
            }
            apply(connection);
        }
    }

    /** The remaining steps, as lines for psql. They need the roles of {@code 10_roles.sql}. */
    List<String> forAdministrator(Connection connection) throws SQLException {
        List<String> lines = new ArrayList<>();
        newWriters(connection).forEach(writer -> lines.add(grantWriter(writer) + ";"));
        missingLogins(connection).forEach(statement -> lines.add(statement + ";"));
        if (!passwords.isEmpty()) {
            lines.add(
                    "-- Enter the exported or generated passwords. If they are already set, omit the flag that sets them instead.");
        }
        passwords.keySet().forEach(role -> lines.add("\\password " + role));
        return lines;
    }

    private void grantAndSetPasswords(Connection connection) throws SQLException {
        for (String writer : newWriters(connection)) {
            Sql.execute(connection, grantWriter(writer));
        }
        for (String statement : missingLogins(connection)) {
            Sql.execute(connection, statement);
        }
        // Neon accepts only plain text.
        boolean plain = exists(connection, "neon_superuser");
        for (Password password : passwords.values()) {
            password.set(connection, plain);
        }
    }

    /** The statements for the logins that get a password, and that the scripts do not create. */
    private List<String> missingLogins(Connection connection) throws SQLException {
        List<String> statements = new ArrayList<>();
        String maintenance = names.role("maintenance");
        if (passwords.containsKey(maintenance)) {
            statements.addAll(memberOfOwner(connection, maintenance, List.of("CONNECT")));
        }
        String recovery = names.role("recovery");
        if (passwords.containsKey(recovery)) {
            statements.addAll(memberOfOwner(connection, recovery, List.of("CONNECT", "TEMPORARY")));
            if (!Sql.isTrue(connection, REPLICATES, recovery)) {
                statements.add(
                        exists(connection, "rds_replication")
                                ? "GRANT rds_replication TO " + recovery
                                : "ALTER ROLE " + recovery + " REPLICATION");
            }
        }
        return statements;
    }

    private List<String> memberOfOwner(Connection connection, String role, List<String> onDatabase)
            throws SQLException {
        List<String> statements = new ArrayList<>();
        boolean exists = exists(connection, role);
        if (!exists) {
            statements.add("CREATE ROLE " + role + " LOGIN IN ROLE " + names.role("owner"));
        }
        for (String privilege : onDatabase) {
            if (!Sql.isTrue(
                    connection,
                    "SELECT has_database_privilege(?, current_database(), ?)",
                    exists ? role : "public",
                    privilege)) {
                statements.add("GRANT " + privilege + " ON DATABASE " + TableName.quote(connection.getCatalog())
                        + " TO " + role);
            }
        }
        return statements;
    }

    private List<String> newWriters(Connection connection) throws SQLException {
        List<String> missing = new ArrayList<>(writers);
        missing.removeAll(Sql.texts(
                connection,
                "SELECT pg_get_userbyid(member) FROM pg_auth_members WHERE roleid = to_regrole(?)"
                        + " AND pg_has_role(member, roleid, 'USAGE')",
                names.role("writer")));
        return missing;
    }

    private String grantWriter(String writer) {
        return "GRANT " + names.role("writer") + " TO " + TableName.quote(writer);
    }

    private static boolean exists(Connection connection, String role) throws SQLException {
        return Sql.isTrue(connection, "SELECT true FROM pg_roles WHERE rolname = ?", role);
    }
}
