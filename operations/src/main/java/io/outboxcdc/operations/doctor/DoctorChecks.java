package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.CheckSession;
import io.outboxcdc.operations.deploy.Deployment;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.Snapshot;
import io.outboxcdc.operations.recovery.RecoveryReadiness;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.check.finding.ExclusionSteps;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.LoginFailure;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.table.AuditAdvice;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The checks of one connector. They block the calling thread. */
record DoctorChecks(DeploymentRequest request, CheckSession session) {

    /** The timeout is long, because a Connect cluster responds slowly during a rebalance. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Set<String> NOT_READING =
            Set.of("CONNECTOR_STOPPED", "CONNECTOR_PAUSED", "SLOT_INACTIVE", "TASK_FAILED");

    /** The full check, by a deployment's plan. If the worker fails to answer, it falls back to {@link #withoutWorker}. */
    List<Problem> withWorker(
            ConnectTarget cluster, ConnectorFacts connector, boolean awaitProgress, Consumer<String> status)
            throws InterruptedException {
        Deployment deployment = new Deployment(
                cluster.client(ConnectClient.CHANGE_TIMEOUT),
                new ConnectReader(cluster.watching(Set.of(request.name())), REQUEST_TIMEOUT),
                request);
        List<Problem> findings = new ArrayList<>(state(connector).stream().toList());
        Supplier<BooleanSupplier> observation =
                awaitProgress && findings.isEmpty() ? observeNow(deployment) : deployment::observe;
        try {
            Deployment.Plan plan = deployment.plan(session);
            findings.addAll(plan.problems());
            plan.snapshot()
                    .ifPresent(snapshot -> findings.addAll(UpgradeSteps.ofDeployed(deployment.connect(), snapshot)));
            if (!plan.complete()) {
                findings.addAll(withoutWorker());
            } else if (awaitProgress && findings.stream().noneMatch(Problem::blocksDeployment)) {
                findings.addAll(deployment.awaitProgress(plan, observation, status));
            }
        } catch (OperationException | ConnectRestException e) {
            // Connect cannot read offsets while Kafka is down, and the other checks may show that cause.
            findings.add(
                    e instanceof ConnectRestException refusal
                            ? refusal.problem()
                            : Problem.error(
                                    "KAFKA_CONNECT",
                                    "worker",
                                    String.valueOf(e.getMessage()),
                                    "Check the brokers and the worker's log."));
            findings.addAll(withoutWorker());
        }
        return findings.stream().distinct().toList();
    }

    /** Lets the task advance during the checks. If the observation fails, it is repeated after them, as they may report the cause. */
    private static Supplier<BooleanSupplier> observeNow(Deployment deployment) {
        CompletableFuture<BooleanSupplier> early = CompletableFuture.supplyAsync(
                deployment::observe, Thread.ofPlatform().daemon()::start);
        return () -> {
            try {
                return early.join();
            } catch (CompletionException _) {
                return deployment.observe();
            }
        };
    }

    /** The reduced check. It compares the settings with the request's database and Kafka, and expects an active slot. */
    List<Problem> withoutWorker() throws InterruptedException {
        List<ConnectorFacts> assumed = List.of(ConnectorFacts.assumed(request.name(), request.settings()));
        Snapshot snapshot = Snapshot.take(request, pipeline(), assumed, Optional::empty, session);
        List<Problem> findings = new ArrayList<>(snapshot.problems());
        Optional<Catalog> catalog = snapshot.database().value();
        if (catalog.flatMap(Catalog::slot)
                .filter(slot -> slot.activePid().isEmpty())
                .isPresent()) {
            String slot = "slot " + pipeline().slot().orElse("");
            Optional<String> full = catalog.flatMap(Catalog::whyNoConnection);
            findings.add(Problem.error(
                    "SLOT_INACTIVE",
                    slot,
                    "no connector reads " + slot + full.map(", and "::concat).orElse(""),
                    full.isPresent() ? LoginFailure.NO_CONNECTION.connectorAdvice() : "Start the connector."));
        }
        return findings;
    }

    /** What can be checked while Connect, and with it the connector's configuration, is unavailable. */
    List<Problem> withoutSettings() throws InterruptedException {
        Snapshot snapshot = Snapshot.take(request, Pipeline.of(Map.of()), List.of(), Optional::empty, session);
        List<Problem> findings = new ArrayList<>(snapshot.ofServers());
        snapshot.database().value().ifPresent(catalog -> findings.addAll(Checks.run(catalog.server())));
        findings.addAll(snapshot.inDatabase(connection -> {
            List<Problem> ofSlots = new ArrayList<>();
            for (String slot : new ShardReader(connection)
                    .slots(SlotNames.usualSlot(request.name()).stream().toList())) {
                ofSlots.addAll(ofSlot(connection, slot));
            }
            return ofSlots;
        }));
        return findings;
    }

    private static List<Problem> ofSlot(Connection connection, String slot) throws SQLException {
        Pipeline pipeline = Pipeline.withoutConnector(slot, slot);
        List<TableName> tables = new CatalogReader(connection).publishedTables(slot);
        Catalog catalog = new CatalogReader(connection).read(pipeline, tables.toArray(TableName[]::new));
        if (catalog.publication().isEmpty()) {
            return List.of(Problem.warning(
                    "NOT_CHECKED",
                    "slot " + slot,
                    "there is no publication " + slot + ", but the connector may use another name",
                    "Pass --connector-config FILE."));
        }
        // A task can be streaming while the REST API is unreachable.
        return Checks.run(pipeline, Facts.none(slot).with(catalog)).stream()
                .filter(found -> !found.code().equals("SLOT_ACTIVE"))
                .toList();
    }

    /**
     * Adds the audit's findings and the obstacles to a recovery, unless the database cannot be read. {@code deploy} omits both: a repair may
     * need a deployment, and delivery does not depend on a recovery.
     */
    List<Problem> withAuditAndRecovery(List<Problem> findings) {
        return findings.stream().anyMatch(found -> found.code().equals("DATABASE"))
                ? findings
                : Stream.of(pipeline().slot().map(this::audit).orElse(List.of()), findings, recovery())
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
    }

    private List<Problem> audit(String slot) {
        return session.check(
                connection -> {
                    List<TableName> tables = new CatalogReader(connection)
                            .outboxTables(pipeline()).stream()
                                    .map(CatalogTable::id)
                                    .toList();
                    return AuditAdvice.findings(
                            AuditReading.read(connection, tables, slot), Shard.of(slot), request.name());
                },
                e -> Problem.info(
                        "NOT_CHECKED",
                        "slot " + slot,
                        "cannot read the audit's findings: " + SqlErrors.firstLine(e),
                        "Run outboxctl status."));
    }

    private List<Problem> recovery() {
        try {
            return session.check(
                    connection -> {
                        // Reading a default or a row filter waits for a migration's lock.
                        SqlTransactions.begin(connection);
                        Sql.execute(connection, "SET LOCAL lock_timeout = '2s'");
                        return new RecoveryReadiness(connection, pipeline()).findings();
                    },
                    e -> recoveryNotChecked(SqlErrors.firstLine(e)));
        } catch (OperationException e) {
            return List.of(recoveryNotChecked(String.valueOf(e.getMessage())));
        }
    }

    private Problem recoveryNotChecked(String why) {
        return Problem.info(
                "RECOVERY_NOT_CHECKED",
                "connector " + request.name(),
                "cannot tell whether a lost slot would be recovered unattended: " + why,
                "Fix any errors, and run outboxctl doctor as the outbox's owner.");
    }

    /** Makes the fixes for excluded rows end with their replay, and keeps other findings from advising a resume before it. */
    List<Problem> withReplaySteps(List<Problem> findings) {
        Predicate<Problem> excludes = finding ->
                ExclusionSteps.excludesRows(finding) && !request.accepted().contains(finding.code());
        if (findings.stream().noneMatch(excludes)) {
            return findings;
        }
        CommandHints hints = CommandHints.ofConnector(request.name());
        List<Problem> completed = new ArrayList<>();
        for (Problem finding : findings) {
            if (excludes.test(finding)) {
                completed.add(finding.withFix(hints.complete(ExclusionSteps.of(List.of(finding)))));
            } else if (NOT_READING.contains(finding.code())) {
                completed.add(finding.withFix("Follow the steps of the critical findings, which end by resuming it."));
            } else {
                completed.add(finding);
            }
        }
        return completed;
    }

    static Optional<Problem> state(ConnectorFacts connector) {
        ReportedState state = connector.reported();
        String object = "connector " + connector.name();
        CommandHints hints = CommandHints.ofConnector(connector.name());
        // Starting a connector whose offset or publication is wrong would skip events.
        String last = "Fix any other errors first, then ";
        String restart = last + hints.complete("run outboxctl restart.");
        if (state.isHalted()) {
            return Optional.of(Problem.error(
                    "CONNECTOR_" + state.connector(),
                    object,
                    state.whyNotRunning(connector.name()),
                    last + hints.complete("run outboxctl resume. " + ExclusionSteps.UNLESS_EXCLUDED)));
        }
        if (!state.failedTasks().isEmpty()) {
            Optional<TaskFailure> failure = connector.firstFailure();
            String cause = failure.map(TaskFailure::cause).orElse("no cause given");
            String fix = failure.flatMap(first -> first.fix(connector.name(), Pipeline.of(connector.config())))
                    .map(known -> Words.sentence(known) + " ")
                    .orElse("");
            return Optional.of(Problem.error("TASK_FAILED", object, "the task has failed: " + cause, fix + restart));
        }
        if (state.isRunning()) {
            return Optional.empty();
        }
        String fix = state.awaitsWorker()
                ? ReportedState.AWAIT_WORKER
                : state.lacksTasks() ? ReportedState.CHECK_ADVERTISED : restart;
        return Optional.of(Problem.error(
                "TASK_NOT_RUNNING",
                object,
                state.whyNotRunning(connector.name()),
                state.awaitsWorker() && state.taskRuns()
                        ? fix + " " + ConnectorFacts.restartAloneAdvice(connector.name())
                        : fix));
    }

    private Pipeline pipeline() {
        return Pipeline.of(request.settings());
    }
}
