package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.audit.RoutingChange;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.ReplayOrder;
import io.outboxcdc.operations.recovery.SlotConnector;
import io.outboxcdc.operations.schema.SchemaCheck;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.TaskWait;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.UnsafeSetting;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import static java.util.stream.Collectors.joining;

/** Deploys one connector. Both clients address the same cluster, and the reader must read this connector's offset. */
public record Deployment(ConnectClient connect, ConnectReader connectReader, DeploymentRequest request) {

    private static final String PREFIX = "topic.prefix";
    private static final Set<String> OTHER_PIPELINE = Set.of(Checks.NAME_TAKEN, Checks.OTHER_DATABASE, "SLOT_DATABASE");
    private static final Duration DELIVERY = Duration.ofMinutes(2);

    /**
     * The findings and changes of a deployment.
     *
     * @param snapshot empty if the checks ended early, as when Kafka Connect did not answer
     * @param changes one line per changed setting, with secrets masked
     */
    public record Plan(Optional<Snapshot> snapshot, List<Problem> problems, List<String> changes) {

        /** If not, {@link #existing} is unknown. */
        public boolean complete() {
            return snapshot.isPresent();
        }

        public Optional<ConnectorFacts> existing() {
            return snapshot.flatMap(Snapshot::deployed);
        }

        /** Whether an earlier deployment may have died after creating the connector in the stopped state. */
        public boolean mayBeHalfDeployed() {
            return changes.isEmpty()
                    && existing()
                            .filter(found -> found.reported().connector() == RunState.STOPPED)
                            .isPresent();
        }
    }

    /** Checks the configuration without a worker. */
    public static List<Problem> checkOffline(DeploymentRequest request) {
        CheckSession none = new CheckSession(Optional.empty());
        Optional<Problem> unnamed = DatabaseChecks.outboxName(request.settings(), none);
        if (unnamed.isPresent()) {
            return List.of(unnamed.get());
        }
        Findings out = new Findings(new ArrayList<>(ofSettings(request)), "worker");
        WorkerChecks checks = new WorkerChecks(request.settings(), out);
        checks.validation(new ConfigCheck(KnownSettings.of(request.settings()), Map.of()), Set.of(), none);
        checks.routerOptions();
        checks.tls(Optional.empty());
        return request.applyAccepted(out.all());
    }

    private static List<Problem> ofSettings(DeploymentRequest request) {
        return Checks.run(Pipeline.of(request.settings()), Facts.none(request.name()));
    }

    /** Runs all checks and changes nothing. */
    public Plan plan() throws InterruptedException {
        try (CheckSession session = new CheckSession(request.database())) {
            return plan(session);
        }
    }

    /** For a caller with further checks of the database. */
    public Plan plan(CheckSession session) throws InterruptedException {
        Map<String, String> settings = request.settings();
        Optional<Problem> misnamed =
                DatabaseChecks.outboxName(settings, session).filter(this::isNotAccepted);
        if (misnamed.isPresent()) {
            return new Plan(Optional.empty(), List.of(misnamed.get()), List.of());
        }
        Findings out = new Findings(new ArrayList<>(), "worker");
        ConfigCheck check;
        try {
            // The checks below report the unsafe settings, for any connector class.
            check = ConfigCheck.of(connect.validate(name(), UnsafeSetting.accepting(settings, settings.keySet())));
        } catch (ConnectRestException e) {
            out.all().add(e.problem().withCause("the worker cannot check the settings: " + e.getMessage()));
            out.all().addAll(ofSettings(request));
            return new Plan(Optional.empty(), request.applyAccepted(out.all()), List.of());
        }
        Map<String, ConnectorFacts> all =
                ReportedState.readSettled(() -> SlotConnector.all(connectReader), this::ownState);
        Optional<ConnectorFacts> existing = Optional.ofNullable(all.get(name()));
        Map<String, String> deployed = existing.map(ConnectorFacts::config).orElse(Map.of());
        new WorkerChecks(settings, out).validation(check, deployed.keySet(), session);

        // A misspelt setting that does not block the deployment stays without effect.
        Set<String> ignored = new HashSet<>(request.accepted());
        ignored.addAll(deployed.keySet());
        Map<String, String> meant = new UndeclaredSettings(settings, check).withCorrectedNames(ignored);
        Pipeline pipeline = Pipeline.of(meant);
        Snapshot snapshot = Snapshot.take(
                request, pipeline, List.copyOf(all.values()), () -> connectReader.usesExactlyOnce(pipeline), session);
        out.all().addAll(snapshot.problems());
        JsonNode plugins = connect.get("/connector-plugins?connectorsOnly=false");
        WorkerChecks worker = new WorkerChecks(meant, out);
        worker.tls(existing.map(ConnectorFacts::pipeline));
        worker.versions(plugins);
        if (snapshot.kafka() instanceof Reading.Known<KafkaCluster>(KafkaCluster kafka)) {
            new HeartbeatAclCheck(request.kafka().orElseThrow(), pipeline, existing.map(ConnectorFacts::pipeline))
                    .finding(kafka)
                    .ifPresent(out.all()::add);
        }
        if (snapshot.database().value().isPresent()) {
            SchemaCheck.pluginVersion(plugins, meant)
                    .ifPresent(plugin -> out.all()
                            .addAll(session.check(
                                    connection -> SchemaCheck.run(connection, pipeline, plugin),
                                    SchemaCheck::notChecked)));
            checkSlot(snapshot, out.all());
        }
        existing.flatMap(ConnectorFacts::divergence)
                .ifPresent(found -> out.all().add(found.finding(name())));
        List<String> changes = SettingsDiff.lines(deployed, settings);
        if (existing.isPresent() && !changes.isEmpty()) {
            checkUpdate(snapshot, existing.get(), plugins, out.on("connector " + name()));
        }
        return new Plan(
                Optional.of(snapshot),
                request.applyAccepted(out.all().stream().distinct().toList()),
                changes);
    }

    private void checkSlot(Snapshot snapshot, List<Problem> problems) {
        Pipeline pipeline = snapshot.pipeline();
        try {
            if (pipeline.slot().isPresent()) {
                problems.addAll(snapshot.inDatabase(
                        connection -> new ReplayOrder(connection, OutboxTables.of(Optional.of(pipeline)))
                                .findings(snapshot.deployed().isEmpty())));
            }
        } catch (OperationException _) {
            // Other checks report a table that the settings do not fit.
        }
        // The offset may be another pipeline's, and then advice to delete it would do harm.
        Optional<String> doubt = problems.stream()
                .filter(found -> OTHER_PIPELINE.contains(found.code()) && isNotAccepted(found))
                .map(cause -> "Resolve [" + cause.code() + "] first.")
                .findFirst();
        for (Problem found :
                ofOffset(snapshot.session(), pipeline, () -> existing().map(this::reader))) {
            problems.add(doubt.map(found::withFix).orElse(found));
        }
    }

    private void checkUpdate(Snapshot snapshot, ConnectorFacts deployed, JsonNode plugins, Findings out) {
        ReportedState state = deployed.reported();
        UpdateChecks checks = new UpdateChecks(deployed.pipeline(), snapshot.pipeline(), out);
        checks.keys(snapshot.tables());
        checks.stop(
                state.connector() != RunState.STOPPED && state.failedTasks().isEmpty(), () -> connect.offsets(name()));
        checks.connectorClass(plugins, () -> connect.offsets(name()));
        SwitchChecks.run(deployed.pipeline(), snapshot.pipeline(), snapshot.tables(), snapshot.session(), out);
    }

    private boolean isNotAccepted(Problem problem) {
        return !request.accepted().contains(problem.code());
    }

    /**
     * Deploys, and returns when the new task runs.
     *
     * @return findings about an offset that a deleted connector left behind; if there are any, nothing is deployed
     * @throws OperationException when it fails, with the root cause in the first line
     */
    public List<Problem> apply(Plan plan) {
        if (plan.existing().isEmpty()) {
            connect.createStopped(name(), request.settings());
            // Offsets outlive their connector, but are visible only while one of that name exists.
            List<Problem> problems = request.applyAccepted(ofOffset(this::created)).stream()
                    .filter(Problem::blocksDeployment)
                    .toList();
            if (!problems.isEmpty()) {
                connect.delete(name());
                return problems;
            }
        }
        try (ResumeGuard connector =
                new ResumeGuard(connect, name(), plan.existing().isEmpty())) {
            // Stop the old task, so that it cannot be mistaken for the new one. A streaming task can keep running,
            // because a new walsender reveals its replacement.
            if (plan.existing().isPresent()
                    && (walSender().isEmpty() || !isStreaming(plan.existing().get()))) {
                connector.stop();
            }
            start(plan, connector);
            return List.of();
        } catch (OperationException | ConnectRestException e) {
            String stillStopped = Arrays.stream(e.getSuppressed())
                    .map(also -> ". Besides, " + also.getMessage())
                    .collect(joining());
            throw new OperationException(explain(e) + stillStopped, e);
        }
    }

    /** Compares the stored offset of the deployed connector with its slot. */
    List<Problem> checkOffset() {
        return ofOffset(() -> existing().map(this::reader));
    }

    /** Notes the position of the running task, for {@link #awaitProgress}. */
    public BooleanSupplier observe() {
        return new DeliveryCheck(connect, request).observe();
    }

    /** Waits for progress since an observation, which it asks for once the task runs. Returns no finding if there was progress. */
    public List<Problem> awaitProgress(Plan plan, Supplier<BooleanSupplier> observation, Consumer<String> status) {
        try {
            return request.applyAccepted(new DeliveryCheck(connect, request).await(plan, observation, status));
        } catch (OperationException | ConnectRestException e) {
            throw new OperationException(explain(e), e);
        }
    }

    /** Whether the task runs and holds its slot, which a stalled task also does. */
    public boolean isStreaming(ConnectorFacts existing) {
        return existing.reported().isRunning()
                && walSender().map(process -> process.get().isPresent()).orElse(true);
    }

    private void start(Plan plan, ResumeGuard connector) {
        Runnable change = () -> {
            if (plan.existing().isPresent() && !plan.changes().isEmpty()) {
                connect.put(name(), request.settings());
                reportRouting(plan.existing().get());
            }
            connector.resume();
        };
        TaskWait wait = new TaskWait(connect, name(), DELIVERY);
        Optional<Supplier<Optional<?>>> sender = walSender();
        if (sender.isEmpty()) {
            change.run();
            wait.untilRunning();
        } else if (!wait.untilChanged(sender.get(), change)) {
            throw new OperationException(
                    "Connector %s is RUNNING but has delivered nothing for %d s. Check the worker's log."
                            .formatted(name(), DELIVERY.toSeconds()));
        }
    }

    private void reportRouting(ConnectorFacts previous) {
        try {
            if (request.database().isPresent()) {
                RoutingChange.report(request.database().get(), previous.config(), request.settings());
            }
        } catch (SQLException _) {
            // Ignore the failure: a deployment needs no write access, and a running monitor sees the routing change
            // itself.
        }
    }

    /** The root cause and the fix. The trace is omitted, because it can quote records. */
    private String explain(RuntimeException failure) {
        return existing()
                .flatMap(ConnectorFacts::firstFailure)
                .map(found -> "connector " + name() + " is deployed and has failed: "
                        + found.cause().replaceFirst("\\.$", "") + ". "
                        + fix(found)
                                .map(fix -> "To do: " + fix)
                                .orElse("The trace is in /connectors/" + name() + "/status."))
                .orElseGet(() ->
                        String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    }

    /** The fix for a failure. The known fixes apply only to PostgreSQL, so a binlog connector gets a link instead. */
    private Optional<String> fix(TaskFailure failure) {
        return Pipeline.of(request.settings()).readsBinlog()
                ? Optional.of("see docs/how-to/use-mysql.md and the trace in /connectors/" + name() + "/status.")
                : failure.fix(name(), Pipeline.of(request.settings()));
    }

    private List<Problem> ofOffset(Supplier<Optional<ConnectorFacts>> connector) {
        try (CheckSession session = new CheckSession(request.database())) {
            return ofOffset(session, Pipeline.of(request.settings()), connector);
        }
    }

    private List<Problem> ofOffset(
            CheckSession session, Pipeline pipeline, Supplier<Optional<ConnectorFacts>> connector) {
        return session.check(
                connection -> OffsetChecks.run(connection, request.database().orElseThrow(), pipeline, connector));
    }

    /**
     * Reads the connector that was just created. Fails if Connect does not list it yet, because an unknown offset must not count
     * as no offset.
     */
    private Optional<ConnectorFacts> created() {
        return Optional.of(existing()
                .map(this::reader)
                .orElseThrow(() -> new OperationException("Connector " + name()
                        + " was created stopped, and Kafka Connect does" + " not show it yet. Run this again.")));
    }

    /** Reads the process that serves the slot. Each task has its own. */
    private Optional<Supplier<Optional<?>>> walSender() {
        return request.database()
                .flatMap(address -> Pipeline.of(request.settings())
                        .slot()
                        .map(slot -> TaskWait.ofSlot(address, slot, ReplicationSlot::activePid)));
    }

    private ReportedState ownState(Map<String, ConnectorFacts> all) {
        ConnectorFacts own = all.get(name());
        return own == null ? ReportedState.ABSENT : own.reported();
    }

    private Optional<ConnectorFacts> existing() {
        return Optional.ofNullable(SlotConnector.all(connectReader).get(name()));
    }

    private ConnectorFacts reader(ConnectorFacts found) {
        boolean otherPrefix = Pipeline.of(found.config()).differsFrom(Pipeline.of(request.settings()), PREFIX);
        return found.withOffset(Reading.known(otherPrefix ? Optional.empty() : found.knownOffset()));
    }

    private String name() {
        return request.name();
    }
}
