package io.outboxcdc.stack;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskWait;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A complete local pipeline: a stack with the outbox in its database and the shipped connector on its worker.
 *
 * <p>It uses the production files: the scripts of {@code sql/}, and the {@link ShippedConnector} with exactly-once.
 *
 * <p>As thread-safe as {@link LocalStack}, but start and close it from one thread.
 */
public final class OutboxPipeline implements AutoCloseable {

    /** The connector's name in the worker's REST API. */
    public static final String CONNECTOR = "outbox";

    /** Together, these findings mean that the scripts were never applied, which is reported as one error. */
    private static final Set<String> NOTHING_APPLIED = Set.of("TABLE_MISSING", "PUBLICATION_MISSING", "SLOT_MISSING");

    /** SQLSTATE, see PostgreSQL's documentation, appendix A. */
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String SLOT = "outbox";
    private static final Duration DEPLOYMENT = Duration.ofMinutes(3);
    private static final String SQL_FOLDER = "sql";

    private final StackOptions options;
    private final StartupProgress progress;
    private final LocalStack stack;

    private OutboxPipeline(StackOptions options, StartupProgress progress, LocalStack stack) {
        this.options = options;
        this.progress = progress;
        this.stack = stack;
    }

    /**
     * Starts the stack and the connector, and waits until the task runs.
     *
     * @param consent what may be done to an existing database
     * @throws StackException if a component fails to start or the database is unsuitable; nothing is then left running
     */
    public static OutboxPipeline start(StackOptions options, GivenDatabaseConsent consent, StartupProgress progress) {
        OutboxPipeline pipeline = startWithoutConnector(options, consent, progress);
        try {
            pipeline.deployConnector();
            return pipeline;
        } catch (RuntimeException e) {
            pipeline.close();
            throw e;
        }
    }

    /** As {@link #start}, but leaves the connector to {@link #deployConnector()}. */
    public static OutboxPipeline startWithoutConnector(
            StackOptions options, GivenDatabaseConsent consent, StartupProgress progress) {
        // Check an existing database first, so that no process is started for an unsuitable one.
        options.givenPostgres().ifPresent(given -> prepareGiven(given, options.home(), consent));
        return on(LocalStack.start(options, progress), options, progress);
    }

    /** Prepares the embedded database of a running stack, and closes the stack if that fails. */
    static OutboxPipeline on(LocalStack stack, StackOptions options, StartupProgress progress) {
        try {
            if (options.givenPostgres().isEmpty()) {
                prepare(stack.postgres(), LocalStack.CDC_USER, options.home(), true);
                setConnectorPassword(stack);
            }
            return new OutboxPipeline(options, progress, stack);
        } catch (RuntimeException e) {
            stack.close();
            throw e;
        }
    }

    /**
     * Deploys the shipped configuration, and waits until the connector's task reads the slot.
     *
     * @throws OperationException if the task fails or times out; the message names the root cause
     */
    public void deployConnector() {
        deployConnector(configuration(options.home()));
    }

    /** As {@link #deployConnector()}, with other settings. */
    public void deployConnector(Map<String, String> settings) {
        Instant begin = Instant.now();
        progress.starting("connector");
        startTask(stack, () -> stack.connect().put(CONNECTOR, settings), DEPLOYMENT);
        progress.ready("connector", Duration.between(begin, Instant.now()));
    }

    /** Runs a request that starts the connector's task, and waits until a new WAL sender streams the slot. */
    public static void startTask(LocalStack stack, Runnable request, Duration atMost) {
        TaskWait wait = new TaskWait(stack.connect(), CONNECTOR, atMost, ReportedState::throwIfFailed);
        if (!wait.untilChanged(
                TaskWait.ofSlot(stack.postgres().address(), SLOT, ReplicationSlot::activePid), request)) {
            throw new StackException(
                    "Connector %s is RUNNING but has delivered nothing for %d s. Check the worker's log."
                            .formatted(CONNECTOR, atMost.toSeconds()));
        }
    }

    /** The stack that this pipeline runs on. */
    public LocalStack stack() {
        return stack;
    }

    /** Stops everything that {@link #start} started; a given database keeps its outbox and its slot. */
    @Override
    public void close() {
        stack.close();
    }

    private static Map<String, String> configuration(Path home) {
        try {
            Map<String, String> settings = ShippedConnector.withVariables(home, "OUTBOX_");
            settings.putAll(ShippedConnector.EXACTLY_ONCE);
            settings.put("database.user", "${env:OUTBOX_DB_USER}");
            // The demo restarts PostgreSQL, and need not wait Debezium's ten seconds.
            settings.put("retriable.restart.connector.wait.ms", "2000");
            return settings;
        } catch (IOException | IllegalArgumentException e) {
            throw new StackException(
                    "The connector configuration " + home.resolve(ShippedConnector.FILE) + " cannot be read: "
                            + e.getMessage(),
                    e);
        }
    }

    private static void prepareGiven(PostgresAddress given, Path home, GivenDatabaseConsent consent) {
        GivenPostgres.check(given);
        if (!consent.takeSlot()) {
            GivenPostgres.checkNoSlotIsTaken(given, SLOT);
        }
        prepare(given, given.user(), home, consent.applySql());
        if (consent.takeSlot()) {
            GivenPostgres.takeSlot(given, SLOT);
        }
    }

    private static void prepare(PostgresAddress database, String connectorsRole, Path home, boolean applySql) {
        String place = database.host() + ":" + database.port() + "/" + database.database();
        try (Connection connection = database.connect()) {
            if (applySql) {
                SqlScripts.inFolder(home.resolve(SQL_FOLDER)).applyTo(connection);
            }
            List<Problem> findings = obstacles(connection, connectorsRole, home);
            if (!findings.isEmpty()) {
                throw new StackException(describe(place, findings));
            }
        } catch (SqlScriptException e) {
            String hint = e.sqlState().filter(INSUFFICIENT_PRIVILEGE::equals).isPresent()
                    ? ". For the required privileges, see \"Without a superuser\" in sql/README.md."
                    : "";
            throw new StackException("The database " + place + " cannot be prepared: " + e.getMessage() + hint, e);
        } catch (SQLException e) {
            throw new StackException("The database " + place + " cannot be prepared: " + e.getMessage(), e);
        }
    }

    /** The findings for which {@code outboxctl deploy} would refuse the connector on this database. */
    private static List<Problem> obstacles(Connection connection, String connectorsRole, Path home)
            throws SQLException {
        Map<String, String> settings = configuration(home);
        settings.put("database.user", connectorsRole);
        Pipeline pipeline = Pipeline.of(settings);
        Catalog catalog = new CatalogReader(connection).read(pipeline, TableName.OUTBOX);
        return Checks.run(pipeline, Facts.none(CONNECTOR).with(catalog)).stream()
                .filter(Problem::blocksDeployment)
                .toList();
    }

    private static String describe(String place, List<Problem> findings) {
        if (findings.stream().map(Problem::code).toList().containsAll(NOTHING_APPLIED)) {
            return "The database " + place
                    + " has no table public.outbox, no publication and no slot 'outbox'. Apply the scripts as described in"
                    + " sql/README.md, or pass --apply-sql.";
        }
        return "The database " + place + " is not ready for the connector:\n"
                + findings.stream().map(finding -> "  " + finding).collect(Collectors.joining("\n"));
    }

    private static void setConnectorPassword(LocalStack stack) {
        try (Connection connection = stack.postgres().connect()) {
            Sql.execute(connection, "ALTER ROLE " + LocalStack.CDC_USER + " PASSWORD '" + stack.cdcPassword() + "'");
        } catch (SQLException e) {
            throw new StackException(
                    "The role " + LocalStack.CDC_USER + " cannot be given a password: " + e.getMessage(), e);
        }
    }
}
