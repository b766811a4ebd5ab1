package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/**
 * Installs the hold tables beside an outbox, and lets its connector use them. The outbox itself is not changed.
 *
 * @param login the connector's
 */
public record HoldInstallation(SchemaPlan plan, String login) {

    private static final String HOLDS = "55_holds.sql";
    private static final int LONGEST_NAME = 36;

    /** Without this, the installer would need the privileges to create a slot, and an unused role would get REPLICATION. */
    private static final Map<String, String> WITHOUT_REPLICATION = Map.of("outbox.replication", "off");

    /**
     * The task trusts the tables only if the outbox's owner is a member of their owner. The monitor of a user's own table has no
     * role but {@code pg_monitor}.
     */
    private static final String GRANTS = """
            SELECT statement FROM (SELECT ?::name, ?::name, ?::name, ?::text) AS given (owner, cdc, login, waiting)
            JOIN pg_class outbox ON outbox.oid = ?::regclass, :acting AS acting, LATERAL (VALUES
                (format('GRANT %I TO %s', owner, acting::regrole), NOT pg_has_role(acting, owner, 'MEMBER')),
                (format('GRANT %I TO %I', cdc, login), NOT pg_has_role(login, cdc, 'USAGE')),
                (format('GRANT SELECT ON %s TO pg_monitor', waiting), acting <> owner::text::regrole))
                AS wanted (statement, needed)
            WHERE needed""".replace(":acting", ownerSql("outbox"));

    /** Fails if a setting keeps the task from holding. Under another class, the switch may yet change the settings. */
    public static void requireHolding(Pipeline connector) {
        List<String> problems = new HoldOptions(connector.settings().raw()).problemsIfChosen();
        if (connector.usesOutboxConnector() && !problems.isEmpty()) {
            throw new OperationException(String.join(" ", problems) + " Nothing was changed.");
        }
    }

    /** One set of tables serves all outboxes of a connector, so an outbox that has them is preferred. */
    public static TableName choose(Connection connection, List<TableName> outboxes) throws SQLException {
        return HoldTables.of(connection, outboxes, true).outboxes().stream()
                .findFirst()
                .orElse(outboxes.get(0));
    }

    /**
     * Changes nothing.
     *
     * @param name begins the names of the roles. By default it is that of the table's installation, or else has the slot's, because
     *     a server's databases share its roles
     * @throws IllegalArgumentException if a name is invalid
     */
    public static HoldInstallation plan(
            Connection connection, TableName outbox, String slot, String login, Optional<String> name)
            throws SQLException {
        if (!Sql.hasRows(connection, "SELECT FROM pg_roles WHERE rolname = ?", login)) {
            throw new OperationException(
                    "There is no role " + login + ". Create the connector's login, or name it with --login.");
        }
        Installation installed = new SchemaReader(connection).outbox(outbox);
        Optional<String> chosen = name.or(() -> installed.exists() ? Optional.empty() : Optional.of(nameFor(slot)));
        PipelineNames names = InstalledNames.resolve(connection, chosen, Optional.of(outbox), Optional.empty());
        Installation noInbox = new Installation(names.inbox(), Optional.empty(), List.of());
        if (installed.exists() && !OutboxStore.locate(connection, outbox).equals(Home.own(outbox))) {
            throw new OperationException(
                    "The schema of " + outbox + " is older than 0.13.0. Run outboxctl schema apply first.");
        }
        SchemaPlan plan = installed.exists()
                ? new SchemaPlan(names, installed, noInbox, List.of(HOLDS), Map.of(), Map.of())
                : new SchemaPlan(
                        names,
                        installed,
                        noInbox,
                        List.of("10_roles.sql", "15_event_rules.sql", HOLDS),
                        Map.of(),
                        WITHOUT_REPLICATION);
        return new HoldInstallation(plan, login);
    }

    private static String nameFor(String slot) {
        String name = "holds_" + Shard.of(slot).base();
        return name.substring(0, Math.min(name.length(), LONGEST_NAME));
    }

    /** Safe to interrupt and repeat. */
    public void apply(SchemaUpgrade upgrade) throws SQLException, InterruptedException {
        PipelineNames names = plan.names();
        upgrade.apply(plan, new Logins(names, List.of()));
        for (String grant : Sql.texts(
                upgrade.connection(),
                GRANTS,
                names.role("owner"),
                names.role("cdc"),
                login,
                names.outbox().related(upgrade.connection(), WAITING).toString(),
                names.outbox().sql())) {
            Sql.execute(upgrade.connection(), grant);
            upgrade.progress().accept("Done: " + grant);
        }
    }
}
