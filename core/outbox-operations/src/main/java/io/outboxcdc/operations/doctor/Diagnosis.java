package io.outboxcdc.operations.doctor;

import io.outboxcdc.admin.catalog.Catalog;
import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.connect.ReportedState;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.health.ExclusionSteps;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.read.InactiveSlots;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.PostgresOnly;
import io.outboxcdc.operations.deploy.Deployment;
import io.outboxcdc.operations.deploy.DeploymentRequest;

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

/** The findings of {@code deploy} for an unchanged configuration, plus the connector's state. */
public record Diagnosis(Pipeline pipeline, List<Finding> findings) {

    /** The timeout is long, because a Connect cluster responds slowly during a rebalance. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final Set<String> NOT_READING =
            Set.of("CONNECTOR_STOPPED", "CONNECTOR_PAUSED", "SLOT_INACTIVE", "TASK_FAILED");

    /** Diagnoses a configuration file. It is assumed to be deployed, so an active slot is expected. */
    public static Diagnosis ofFile(DeploymentRequest target) throws InterruptedException {
        PostgresOnly.require(Pipeline.of(target.settings()));
        Optional<Finding> outage =
                kafkaOutage(target).or(() -> IdentityCheck.ofKafka(Pipeline.of(target.settings()), target));
        return ofSettings(available(target, outage))
                .withReplayLinks()
                .withAuditAndRecovery(target)
                .with(outage);
    }

    private static Diagnosis ofSettings(DeploymentRequest target) throws InterruptedException {
        Pipeline pipeline = Pipeline.of(target.settings());
        List<Finding> findings = new ArrayList<>();
        Facts facts = target.facts(
                target.settings(), List.of(new Facts.Connector(target.name(), "RUNNING", "", pipeline)), findings);
        findings.addAll(Checks.run(pipeline, facts));
        if (facts.database()
                .flatMap(Catalog::slot)
                .filter(slot -> slot.activePid().isEmpty())
                .isPresent()) {
            String slot = "slot " + pipeline.slot().orElse("");
            findings.add(Finding.error("SLOT_INACTIVE", slot, "no connector reads " + slot, "Start the connector."));
        }
        return new Diagnosis(pipeline, findings);
    }

    /** Diagnoses the requested connector, or each of its deployed shards. */
    public static List<Diagnosis> ofShards(
            ConnectTarget cluster,
            DeploymentRequest request,
            Duration timeout,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        // Read the sources concurrently, so that their timeouts do not add up.
        CompletableFuture<Optional<Finding>> kafka = CompletableFuture.supplyAsync(() -> kafkaOutage(request));
        Reading<Map<String, ConnectorFacts>> all = new ConnectReader(cluster, timeout).read();
        Optional<Finding> outage = kafka.join();
        DeploymentRequest target = available(request, outage);
        List<ConnectorFacts> shards = ConnectorFacts.withShards(all.value().orElse(Map.of()), target.name());
        if (shards.isEmpty()) {
            List<Finding> findings = new ArrayList<>(List.of(missing(target.name(), all)));
            if (all.value().isEmpty()) {
                WithoutConnect.check(target).forEach(finding -> findings.add(ExclusionSteps.withLink(finding)));
            }
            return List.of(new Diagnosis(Pipeline.of(Map.of()), findings).with(outage));
        }
        PostgresOnly.require(Pipeline.of(shards.get(0).config()));
        Optional<Finding> misdirection = IdentityCheck.ofDeployed(cluster, shards.get(0), target);
        if (misdirection.isPresent()) {
            return List.of(new Diagnosis(shards.get(0).pipeline(), List.of(misdirection.get())).with(outage));
        }
        Optional<Finding> obstacle = outage.or(() -> workerOutage(
                client(cluster, timeout), shards.get(0).name(), target.kafka().isPresent()));
        List<Diagnosis> diagnoses = new ArrayList<>();
        for (ConnectorFacts found : shards) {
            DeploymentRequest deployed = new DeploymentRequest(
                    found.name(), found.config(), target.database(), target.kafka(), target.accepted());
            Diagnosis diagnosis = obstacle.isPresent()
                    ? ofSettings(deployed).with(state(found)).with(obstacle)
                    : ofDeployed(cluster, found, deployed, awaitProgress, status);
            diagnoses.add(diagnosis.withReplaySteps(deployed).withAuditAndRecovery(deployed));
        }
        return diagnoses;
    }

    /** Names the server's other inactive slots. If the connector is unknown, even a small one may be its slot. */
    public static List<Finding> unusedSlots(DeploymentRequest target, List<Diagnosis> diagnoses) {
        List<String> own = diagnoses.stream()
                .filter(each -> !each.pipeline.settings().raw().isEmpty())
                .flatMap(each -> each.pipeline.slot().stream())
                .toList();
        return target.database()
                .map(database -> InactiveSlots.findings(database, own, slot -> own.isEmpty() || slot.retainsWal()))
                .orElse(List.of());
    }

    private Diagnosis withAuditAndRecovery(DeploymentRequest target) {
        return findings.stream().anyMatch(finding -> finding.code().equals("DATABASE"))
                ? this
                : new Diagnosis(
                        pipeline,
                        Stream.of(AuditCheck.run(target), findings, RecoveryCheck.run(target))
                                .flatMap(List::stream)
                                .toList());
    }

    private Diagnosis withReplayLinks() {
        return new Diagnosis(
                pipeline, findings.stream().map(ExclusionSteps::withLink).toList());
    }

    /** Makes the fixes for excluded rows end with their replay, and keeps other findings from advising a resume before it. */
    private Diagnosis withReplaySteps(DeploymentRequest deployed) {
        Predicate<Finding> excludes = finding ->
                ExclusionSteps.excludesRows(finding) && !deployed.accepted().contains(finding.code());
        if (findings.stream().noneMatch(excludes)) {
            return this;
        }
        CommandHints hints = CommandHints.ofConnector(deployed.name());
        List<Finding> completed = new ArrayList<>();
        for (Finding finding : findings) {
            if (excludes.test(finding)) {
                completed.add(finding.withFix(hints.complete(ExclusionSteps.of(List.of(finding)))));
            } else if (NOT_READING.contains(finding.code())) {
                completed.add(finding.withFix("Follow the steps of the critical findings, which end by resuming it."));
            } else {
                completed.add(finding);
            }
        }
        return new Diagnosis(pipeline, completed);
    }

    private Diagnosis with(Optional<Finding> finding) {
        return new Diagnosis(
                pipeline, Stream.concat(finding.stream(), findings.stream()).toList());
    }

    private static DeploymentRequest available(DeploymentRequest target, Optional<Finding> kafkaOutage) {
        return kafkaOutage.isEmpty()
                ? target
                : new DeploymentRequest(
                        target.name(), target.settings(), target.database(), Optional.empty(), target.accepted());
    }

    private static Optional<Finding> kafkaOutage(DeploymentRequest target) {
        return target.kafka().flatMap(KafkaOutage::check);
    }

    /**
     * Probes the worker. It requests the offsets, because a worker without Kafka still lists its connectors. If Kafka is known to
     * be up, a slow offset request proves nothing, so it requests the configuration instead.
     */
    private static Optional<Finding> workerOutage(ConnectClient connect, String connector, boolean kafkaIsUp) {
        try {
            connect.get(ConnectClient.path(connector) + (kafkaIsUp ? "/config" : "/offsets"));
            return Optional.empty();
        } catch (ConnectRestException e) {
            String fix = (e.isTimeout() ? "If the worker is busy, raise --timeout. " : "")
                    + "Check the brokers and the worker's log."
                    + (kafkaIsUp ? "" : " If the offsets topic is large, pass --bootstrap-servers.");
            return e.status() == 0
                    ? Optional.of(Finding.error("KAFKA_CONNECT", "worker", String.valueOf(e.getMessage()), fix))
                    : Optional.empty();
        }
    }

    private static ConnectClient client(ConnectTarget cluster, Duration timeout) {
        return new ConnectClient(cluster.url(), cluster.user(), cluster.password(), timeout);
    }

    private static Diagnosis ofDeployed(
            ConnectTarget cluster,
            ConnectorFacts found,
            DeploymentRequest deployed,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        Deployment deployment = new Deployment(
                client(cluster, ConnectClient.CHANGE_TIMEOUT),
                new ConnectReader(cluster.watching(Set.of(found.name())), REQUEST_TIMEOUT),
                deployed);
        List<Finding> findings = new ArrayList<>(state(found).stream().toList());
        try {
            Deployment.Plan review = deployment.plan();
            findings.addAll(review.problems());
            if (!review.complete()) {
                findings.addAll(ofSettings(deployed).findings());
            } else if (awaitProgress && findings.stream().noneMatch(Finding::blocksDeployment)) {
                findings.addAll(deployment.awaitProgress(review, status));
            }
        } catch (OperationException | ConnectRestException e) {
            // Connect cannot read offsets while Kafka is down, and the other checks may show that cause.
            findings.add(Finding.error(
                    "KAFKA_CONNECT",
                    "worker",
                    String.valueOf(e.getMessage()),
                    "Check the brokers and the worker's log."));
            findings.addAll(ofSettings(deployed).findings());
        }
        return new Diagnosis(
                Pipeline.of(deployed.settings()), findings.stream().distinct().toList());
    }

    private static Finding missing(String name, Reading<Map<String, ConnectorFacts>> all) {
        return all.value()
                .map(others -> Finding.error(
                        "CONNECTOR_MISSING",
                        "connector " + name,
                        "there is no connector " + name + " among " + others.keySet(),
                        "Correct --connector, or run outboxctl deploy."))
                .orElseGet(() -> Finding.error(
                        "KAFKA_CONNECT",
                        "worker",
                        all.reason().orElse(""),
                        "Check the worker and --connect-url, or raise --timeout if the request timed out."
                                + " --connector-config FILE also checks the settings and topics without it."));
    }

    private static Optional<Finding> state(ConnectorFacts connector) {
        String object = "connector " + connector.name();
        CommandHints hints = CommandHints.ofConnector(connector.name());
        // Starting a connector whose offset or publication is wrong would skip events.
        String last = "Fix any other errors first, then ";
        String restart = last + hints.complete("run outboxctl restart.");
        if (connector.reported().isHalted()) {
            return Optional.of(Finding.error(
                    "CONNECTOR_" + connector.state(),
                    object,
                    object + " is " + connector.state(),
                    last + hints.complete("run outboxctl resume. " + ExclusionSteps.UNLESS_EXCLUDED)));
        }
        if (!connector.failedTasks().isEmpty()) {
            String cause = connector.firstFailure().map(TaskFailure::cause).orElse("no cause given");
            String fix = connector
                    .firstFailure()
                    .flatMap(failure -> failure.fix(connector.name(), Pipeline.of(connector.config())))
                    .map(known -> Words.sentence(known) + " ")
                    .orElse("");
            return Optional.of(Finding.error("TASK_FAILED", object, "the task has failed: " + cause, fix + restart));
        }
        ReportedState state = connector.reported();
        if (state.isRunning()) {
            return Optional.empty();
        }
        String fix = state.awaitsWorker() ? ConnectorFacts.AWAIT_WORKER : restart;
        return Optional.of(Finding.error(
                "TASK_NOT_RUNNING",
                object,
                object + " is " + state.connector()
                        + (state.taskRuns() ? ", although its task reports RUNNING" : " and has no running task"),
                state.awaitsWorker() && state.taskRuns()
                        ? fix + " " + ConnectorFacts.restartAloneAdvice(connector.name())
                        : fix));
    }
}
