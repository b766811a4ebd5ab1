package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Checks in the catalog whether any login but a superuser could recover an outbox's slot. */
record RecoveryLogins(Connection connection, TableName outbox) {

    private static final String OUTBOX = "WITH outbox (relowner, relnamespace) AS (SELECT " + ownerSql("c") + ", "
            + Home.oidSql("c") + " FROM pg_class c WHERE oid = ?::regclass) ";

    /** The statements that the best login still needs. One that is named as {@code init} names it comes first, since the service uses it. */
    private static final String LOGIN = OUTBOX + """
            SELECT array_remove(ARRAY[
                CASE WHEN NOT replicates THEN format('ALTER ROLE %I REPLICATION;', rolname) END,
                CASE WHEN NOT owns THEN format('GRANT %s TO %I;', relowner::regrole, rolname) END,
                CASE WHEN NOT (has_database_privilege(r.oid, current_database(), 'CONNECT') AND has_database_privilege(r.oid, current_database(), 'TEMPORARY'))
                    THEN format('GRANT CONNECT, TEMPORARY ON DATABASE %I TO %I;', current_database(), rolname) END,
                CASE WHEN rolconnlimit BETWEEN 0 AND 2 THEN format('ALTER ROLE %I CONNECTION LIMIT -1;', rolname) END,
                CASE WHEN rolvaliduntil < now() THEN format('ALTER ROLE %I VALID UNTIL ''infinity'';', rolname) END,
                CASE WHEN NOT has_schema_privilege(relowner, relnamespace, 'CREATE')
                    THEN format('GRANT CREATE ON SCHEMA %s TO %s;', relnamespace::regnamespace, relowner::regrole) END], NULL)
                || ARRAY(SELECT format('GRANT EXECUTE ON FUNCTION %s TO %I;', p.oid::regprocedure, rolname) FROM pg_proc p
                         WHERE proname = 'pg_drop_replication_slot'
                             AND NOT has_function_privilege(r.oid, p.oid, 'EXECUTE')) AS statements
            FROM outbox, pg_roles r, LATERAL (SELECT pg_has_role(r.oid, relowner, 'USAGE') AS owns,
                rolreplication OR coalesce(pg_has_role(r.oid, to_regrole('rds_replication'), 'MEMBER'), false) AS replicates,
                rolname = regexp_replace(pg_get_userbyid(relowner), '_owner$', '') || '_recovery' AS named) AS login
            WHERE rolcanlogin AND NOT rolsuper AND (named OR owns AND replicates)
            ORDER BY named DESC, statements""";

    private static final String CREATE = OUTBOX + """
            SELECT CASE WHEN rolsuper THEN 'Give the table an owner that is not a superuser, and create a member of that role with LOGIN and REPLICATION.'
                ELSE format('CREATE ROLE %I LOGIN REPLICATION IN ROLE %I;', regexp_replace(rolname, '_owner$', '') || '_recovery', rolname) END
            FROM outbox JOIN pg_roles r ON r.oid = relowner""";

    Optional<Problem> finding() throws SQLException {
        String object = "table " + outbox.unquoted();
        Optional<List<String>> needed = Sql.first(connection, LOGIN, row -> Sql.array(row, "statements"), outbox.sql());
        if (needed.isEmpty()) {
            return Optional.of(new Problem(
                    "RECOVERY_LOGIN",
                    Problem.Level.INFO,
                    object,
                    "only a superuser could recover the slot of " + outbox.unquoted(),
                    Sql.text(connection, CREATE, outbox.sql())));
        }
        return needed.filter(statements -> !statements.isEmpty())
                .map(statements -> Problem.warning(
                        "RECOVERY_LOGIN",
                        object,
                        "the recovery's login lacks privileges that a recovery of " + outbox.unquoted() + " needs",
                        String.join(" ", statements)));
    }
}
