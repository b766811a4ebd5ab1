package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.audit.RoutingChange;
import io.outboxcdc.operations.recovery.SlotConnector;
import io.outboxcdc.operations.schema.SchemaCheck;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.TaskWait;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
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
     * @param complete whether Kafka Connect answered; if not, {@code existing} is unknown
     * @param changes one line per changed setting, with secrets masked
     */
    public record Plan(
            boolean complete, Optional<ConnectorFacts> existing, List<Problem> problems, List<String> changes) {

        /** Whether an earlier deployment may have died after creating the connector in the stopped state. */
        public boolean mayBeHalfDeployed() {
            return changes.isEmpty()
                    && existing.filter(found -> found.reported().connector() == RunState.STOPPED)
                            .isPresent();
        }
    }

    /** Checks the configuration without a worker. */
    public static List<Problem> checkOffline(DeploymentRequest request) {
        Optional<Problem> unnamed = NameReview.finding(request.settings(), Optional.empty());
        if (unnamed.isPresent()) {
            return List.of(unnamed.get());
        }
        List<Problem> problems = new ArrayList<>(ofSettings(request));
        problems.addAll(WorkerReview.problems(
                request.settings(), new ConfigCheck(KnownSettings.of(request.settings()), Map.of())));
        problems.addAll(RouterReview.problems(request.settings()));
        TlsReview.finding(Pipeline.of(request.settings()), Optional.empty()).ifPresent(problems::add);
        return request.applyAccepted(problems);
    }

    private static List<Problem> ofSettings(DeploymentRequest request) {
        return Checks.run(Pipeline.of(request.settings()), Facts.none(request.name()));
    }

    /** Runs all checks and changes nothing. */
    public Plan plan() throws InterruptedException {
        Optional<Problem> misnamed = NameReview.finding(request.settings(), request.database())
                .filter(found -> !request.accepted().contains(found.code()));
        if (misnamed.isPresent()) {
            return new Plan(false, Optional.empty(), List.of(misnamed.get()), List.of());
        }
        List<Problem> problems = new ArrayList<>();
        ConfigCheck check;
        try {
            // The checks below report the unsafe settings, for any connector class.
            Map<String, String> settings = UnsafeSetting.accepting(
                    request.settings(), request.settings().keySet());
            check = ConfigCheck.of(connect.validate(name(), settings));
        } catch (ConnectRestException e) {
            problems.add(Problem.error(
                    "KAFKA_CONNECT",
                    "worker",
                    "the worker cannot check the settings: " + e.getMessage(),
                    "Check the worker and --connect-url; --wait DURATION waits for a worker that is starting."
                            + " If it names a setting, correct that."));
            problems.addAll(ofSettings(request));
            return new Plan(false, Optional.empty(), request.applyAccepted(problems), List.of());
        }
        Map<String, ConnectorFacts> all =
                ReportedState.readSettled(() -> SlotConnector.all(connectReader), this::ownState);
        Optional<ConnectorFacts> existing = Optional.ofNullable(all.get(name()));
        Set<String> deployed = existing.map(found -> found.config().keySet()).orElse(Set.of());
        problems.addAll(WorkerReview.problems(request.settings(), check, deployed, request.database()));
        // A misspelt setting that does not block the deployment stays without effect.
        Set<String> ignored = new HashSet<>(request.accepted());
        ignored.addAll(deployed);
        Map<String, String> meant = WorkerReview.withCorrectedNames(request.settings(), check, ignored);
        Facts facts = request.facts(
                meant, List.copyOf(all.values()), () -> connectReader.usesExactlyOnce(Pipeline.of(meant)), problems);
        Pipeline pipeline = Pipeline.of(meant);
        TlsReview.finding(pipeline, existing.map(ConnectorFacts::pipeline)).ifPresent(problems::add);
        List<Problem> checked = Checks.run(pipeline, facts);
        JsonNode plugins = connect.get("/connector-plugins?connectorsOnly=false");
        WorkerVersionReview.finding(pipeline.settings(), plugins).ifPresent(problems::add);
        problems.addAll(
                pipeline.readsBinlog() ? BinlogGuardReview.adapt(checked, pipeline.settings(), plugins) : checked);
        if (request.kafka().isPresent() && facts.kafka().isPresent()) {
            new LoginReview(request.kafka().get(), pipeline, existing.map(ConnectorFacts::pipeline))
                    .finding(facts.kafka().get())
                    .ifPresent(problems::add);
        }
        if (facts.database().isPresent()) {
            request.database().ifPresent(address -> problems.addAll(SchemaCheck.run(connect, address, meant)));
            request.database()
                    .filter(address -> pipeline.slot().isPresent())
                    .ifPresent(address ->
                            problems.addAll(new DatabaseReview(address, meant).replayOrder(existing.isEmpty())));
            // The offset may be another pipeline's, and then advice to delete it would do harm.
            Optional<Problem> doubt = problems.stream()
                    .filter(found -> OTHER_PIPELINE.contains(found.code())
                            && !request.accepted().contains(found.code()))
                    .findFirst();
            for (Problem found : ofOffset(meant, () -> existing().map(this::reader))) {
                problems.add(found.withFix(doubt.map(cause -> "Resolve [" + cause.code() + "] first.")
                        .orElse(found.fix())));
            }
        }

        existing.flatMap(ConnectorFacts::divergence).ifPresent(found -> problems.add(found.finding(name())));
        List<String> changes =
                SettingsDiff.lines(existing.map(ConnectorFacts::config).orElse(Map.of()), request.settings());
        if (!changes.isEmpty()) {
            existing.ifPresent(found -> problems.addAll(KeyReview.findings(
                    found.pipeline(),
                    pipeline,
                    facts.database().map(Catalog::tables).orElse(List.of()))));
            existing.ifPresent(found -> problems.addAll(ofStop(found, pipeline)));
            existing.map(found -> new ClassSwitchReview(found.pipeline(), pipeline))
                    .ifPresent(review -> problems.addAll(review.findings(plugins, () -> connect.offsets(name()))));
            existing.map(found -> new SwitchReview(found.pipeline(), pipeline, request.database()))
                    .ifPresent(review -> problems.addAll(review.findings(
                            facts.database().map(Catalog::tables).orElse(List.of()))));
        }
        return new Plan(true, existing, request.applyAccepted(problems), changes);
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
            List<Problem> problems = request.applyAccepted(ofOffset(request.settings(), this::created)).stream()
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

    private List<Problem> ofStop(ConnectorFacts deployed, Pipeline next) {
        boolean hasTask = deployed.reported().connector() != RunState.STOPPED
                && deployed.reported().failedTasks().isEmpty();
        return new StopReview(name(), Pipeline.of(deployed.config()), hasTask)
                .ofUpdate(next, () -> connect.offsets(name()));
    }

    /** Compares the stored offset of the deployed connector with its slot. */
    List<Problem> checkOffset() {
        return ofOffset(request.settings(), () -> existing().map(this::reader));
    }

    /** Waits for progress; returns no finding if it was observed. */
    public List<Problem> awaitProgress(Plan plan, Consumer<String> status) {
        try {
            return request.applyAccepted(new DeliveryCheck(connect, request, plan).await(status));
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
                        + found.cause().replaceFirst("\\.$", "") + ". To do: "
                        + fix(found)
                                .orElse("fix it and run this again; the trace is in /connectors/" + name()
                                        + "/status."))
                .orElseGet(() ->
                        String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    }

    /** The fix for a failure. The known fixes apply only to PostgreSQL, so a binlog connector gets a link instead. */
    private Optional<String> fix(TaskFailure failure) {
        return Pipeline.of(request.settings()).readsBinlog()
                ? Optional.of("see docs/how-to/use-mysql.md and the trace in /connectors/" + name() + "/status.")
                : failure.fix(name(), Pipeline.of(request.settings()));
    }

    private List<Problem> ofOffset(Map<String, String> settings, Supplier<Optional<ConnectorFacts>> connector) {
        return request.database()
                .filter(address -> Pipeline.of(settings).slot().isPresent())
                .map(address -> new DatabaseReview(address, settings).offset(connector))
                .orElse(List.of());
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
