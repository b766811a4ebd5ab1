package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.Deployment;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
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
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.PostgresOnly;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What {@code outboxctl doctor} found for one connector: the findings of {@code deploy} for an unchanged configuration, plus those of
 * the connector's state, the audit and the recovery. Immutable. The static methods block the calling thread while they run the checks.
 *
 * @param pipeline has no settings if the connector's configuration is unknown
 */
public record DoctorReport(Pipeline pipeline, List<Problem> findings) {

    /** The timeout is long, because a Connect cluster responds slowly during a rebalance. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Set<String> NOT_READING =
            Set.of("CONNECTOR_STOPPED", "CONNECTOR_PAUSED", "SLOT_INACTIVE", "TASK_FAILED");

    /** Checks a configuration file. It is assumed to be deployed, so an active slot is expected. */
    public static DoctorReport ofFile(DeploymentRequest request) throws InterruptedException {
        Pipeline pipeline = Pipeline.of(request.settings());
        PostgresOnly.require(pipeline);
        Optional<Problem> kafkaProblem = KafkaOutage.check(request).or(() -> IdentityCheck.ofKafka(pipeline, request));
        // The file may never have run, so a fix for excluded rows only links to the replay procedure.
        List<Problem> findings = checkSettings(kafkaProblem.isPresent() ? withoutKafka(request) : request).stream()
                .map(ExclusionSteps::withLink)
                .toList();
        return new DoctorReport(pipeline, prepend(kafkaProblem, AuditAndRecoveryCheck.addTo(findings, request)));
    }

    /** Checks the requested connector, or each of its shards. If it is not found, or an address is wrong, one report says so. */
    public static List<DoctorReport> ofShards(
            ConnectTarget cluster,
            DeploymentRequest request,
            Duration timeout,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        // Read Kafka and Connect concurrently, so that their timeouts do not add up.
        CompletableFuture<Optional<Problem>> probe =
                CompletableFuture.supplyAsync(() -> KafkaOutage.check(request), Thread::startVirtualThread);
        Reading<Map<String, ConnectorFacts>> listing = new ConnectReader(cluster, timeout).read();
        Optional<Problem> kafkaOutage = probe.join();
        DeploymentRequest reachable = kafkaOutage.isPresent() ? withoutKafka(request) : request;

        List<ConnectorFacts> shards = ConnectorFacts.withShards(listing.value().orElse(Map.of()), request.name());
        if (shards.isEmpty()) {
            return List.of(new DoctorReport(Pipeline.of(Map.of()), prepend(kafkaOutage, notFound(reachable, listing))));
        }
        ConnectorFacts first = shards.get(0);
        PostgresOnly.require(Pipeline.of(first.config()));
        Optional<Problem> wrongAddress = IdentityCheck.ofDeployed(cluster, first, reachable);
        if (wrongAddress.isPresent()) {
            return List.of(new DoctorReport(first.pipeline(), prepend(kafkaOutage, List.of(wrongAddress.get()))));
        }

        boolean kafkaIsUp = request.kafka().isPresent() && kafkaOutage.isEmpty();
        Optional<Problem> outage = kafkaOutage.or(() -> workerOutage(cluster.client(timeout), first.name(), kafkaIsUp));
        List<DoctorReport> reports = new ArrayList<>();
        for (ConnectorFacts shard : shards) {
            DeploymentRequest deployed = new DeploymentRequest(
                    shard.name(), shard.config(), reachable.database(), reachable.kafka(), reachable.accepted());
            List<Problem> findings = outage.isPresent()
                    ? prepend(outage, prepend(checkState(shard), checkSettings(deployed)))
                    : checkWithWorker(cluster, shard, deployed, awaitProgress, status);
            List<Problem> all = AuditAndRecoveryCheck.addTo(withReplaySteps(findings, deployed), deployed);
            reports.add(new DoctorReport(Pipeline.of(shard.config()), all));
        }
        return List.copyOf(reports);
    }

    /** Names the server's other inactive slots. If the connector is unknown, even a small one may be its slot. */
    public static List<Problem> unusedSlots(DeploymentRequest request, List<DoctorReport> reports) {
        List<String> own = reports.stream()
                .filter(each -> !each.pipeline.settings().raw().isEmpty())
                .flatMap(each -> each.pipeline.slot().stream())
                .toList();
        return request.database()
                .map(database -> InactiveSlots.findings(database, own, slot -> own.isEmpty() || slot.retainsWal()))
                .orElse(List.of());
    }

    /** The full check, by a deployment's plan. If the worker fails to answer, it falls back to {@link #checkSettings}. */
    private static List<Problem> checkWithWorker(
            ConnectTarget cluster,
            ConnectorFacts shard,
            DeploymentRequest deployed,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        Deployment deployment = new Deployment(
                cluster.client(ConnectClient.CHANGE_TIMEOUT),
                new ConnectReader(cluster.watching(Set.of(shard.name())), REQUEST_TIMEOUT),
                deployed);
        List<Problem> findings = new ArrayList<>(checkState(shard).stream().toList());
        try {
            Deployment.Plan plan = deployment.plan();
            findings.addAll(plan.problems());
            if (plan.complete()) {
                findings.addAll(UpgradeSteps.ofDeployed(deployment.connect(), deployed));
            }
            if (!plan.complete()) {
                findings.addAll(checkSettings(deployed));
            } else if (awaitProgress && findings.stream().noneMatch(Problem::blocksDeployment)) {
                findings.addAll(deployment.awaitProgress(plan, status));
            }
        } catch (OperationException | ConnectRestException e) {
            // Connect cannot read offsets while Kafka is down, and the other checks may show that cause.
            findings.add(workerError(String.valueOf(e.getMessage()), "Check the brokers and the worker's log."));
            findings.addAll(checkSettings(deployed));
        }
        return findings.stream().distinct().toList();
    }

    /** The reduced check, which needs no worker. It compares the settings with the request's database and Kafka. */
    private static List<Problem> checkSettings(DeploymentRequest request) throws InterruptedException {
        Pipeline pipeline = Pipeline.of(request.settings());
        List<Problem> findings = new ArrayList<>();
        Facts facts = request.facts(
                request.settings(),
                List.of(ConnectorFacts.assumed(request.name(), request.settings())),
                Optional::empty,
                findings);
        findings.addAll(Checks.run(pipeline, facts));
        boolean slotIsInactive = facts.database().flatMap(Catalog::slot).stream()
                .anyMatch(slot -> slot.activePid().isEmpty());
        if (slotIsInactive) {
            String slot = "slot " + pipeline.slot().orElse("");
            findings.add(Problem.error("SLOT_INACTIVE", slot, "no connector reads " + slot, "Start the connector."));
        }
        return findings;
    }

    /** Makes the fixes for excluded rows end with their replay, and keeps other findings from advising a resume before it. */
    private static List<Problem> withReplaySteps(List<Problem> findings, DeploymentRequest deployed) {
        Predicate<Problem> excludes = finding ->
                ExclusionSteps.excludesRows(finding) && !deployed.accepted().contains(finding.code());
        if (findings.stream().noneMatch(excludes)) {
            return findings;
        }
        CommandHints hints = CommandHints.ofConnector(deployed.name());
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

    private static List<Problem> prepend(Optional<Problem> first, List<Problem> others) {
        return Stream.concat(first.stream(), others.stream()).toList();
    }

    private static DeploymentRequest withoutKafka(DeploymentRequest request) {
        return new DeploymentRequest(
                request.name(), request.settings(), request.database(), Optional.empty(), request.accepted());
    }

    /**
     * Probes the worker. It requests the offsets, because a worker without Kafka still lists its connectors. If Kafka is known to
     * be up, a slow offset request proves nothing, so it requests the configuration instead.
     */
    private static Optional<Problem> workerOutage(ConnectClient connect, String connector, boolean kafkaIsUp) {
        try {
            connect.get(ConnectClient.path(connector) + (kafkaIsUp ? "/config" : "/offsets"));
            return Optional.empty();
        } catch (ConnectRestException e) {
            String fix = (e.isTimeout() ? "If the worker is busy, raise --timeout. " : "")
                    + "Check the brokers and the worker's log."
                    + (kafkaIsUp ? "" : " If the offsets topic is large, pass --bootstrap-servers.");
            boolean responded = e.status() != 0;
            return responded ? Optional.empty() : Optional.of(workerError(String.valueOf(e.getMessage()), fix));
        }
    }

    private static Problem workerError(String problem, String fix) {
        return Problem.error("KAFKA_CONNECT", "worker", problem, fix);
    }

    /** Says why the connector was not found. If Connect is unavailable, it adds what the database alone shows. */
    private static List<Problem> notFound(DeploymentRequest request, Reading<Map<String, ConnectorFacts>> listing)
            throws InterruptedException {
        Optional<Set<String>> names = listing.value().map(Map::keySet);
        if (names.isPresent()) {
            String object = "connector " + request.name();
            String fix = "Correct --connector, or run outboxctl deploy.";
            return List.of(
                    Problem.error("CONNECTOR_MISSING", object, "there is no " + object + " among " + names.get(), fix));
        }
        String fix = "Check the worker and --connect-url, or raise --timeout if the request timed out."
                + " --connector-config FILE also checks the settings and topics without it.";
        Problem unavailable = workerError(listing.reason().orElse(""), fix);
        Stream<Problem> ofDatabase = WithoutConnect.check(request).stream().map(ExclusionSteps::withLink);
        return Stream.concat(Stream.of(unavailable), ofDatabase).toList();
    }

    private static Optional<Problem> checkState(ConnectorFacts connector) {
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
        String fix = state.awaitsWorker() ? ReportedState.AWAIT_WORKER : restart;
        return Optional.of(Problem.error(
                "TASK_NOT_RUNNING",
                object,
                state.whyNotRunning(connector.name()),
                state.awaitsWorker() && state.taskRuns()
                        ? fix + " " + ConnectorFacts.restartAloneAdvice(connector.name())
                        : fix));
    }
}
