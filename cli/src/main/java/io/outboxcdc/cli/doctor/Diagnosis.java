package io.outboxcdc.cli.doctor;

import io.outboxcdc.admin.catalog.Catalog;
import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.deploy.Deployment;
import io.outboxcdc.operations.deploy.DeploymentRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The findings of {@code deploy} for an unchanged configuration, plus the connector's state. */
record Diagnosis(Pipeline pipeline, List<Finding> findings) {

    /** Takes the file for what is deployed, so an active slot is expected. */
    static Diagnosis ofFile(DeploymentRequest target) throws InterruptedException {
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

    /** One for each deployed connector that the target's name stands for. */
    static List<Diagnosis> ofShards(
            ConnectArgument connect, DeploymentRequest target, boolean awaitProgress, Consumer<String> status)
            throws InterruptedException {
        Reading<Map<String, ConnectorFacts>> all = connect.reader(target.name()).read();
        List<Diagnosis> diagnoses = new ArrayList<>();
        for (ConnectorFacts found : new TreeMap<>(all.value().orElse(Map.of())).values()) {
            if (found.name().equals(target.name())
                    || Shard.of(found.name()).base().equals(target.name())) {
                diagnoses.add(ofDeployed(connect, found, target, awaitProgress, status));
            }
        }
        if (diagnoses.isEmpty()) {
            List<Finding> findings = new ArrayList<>(List.of(missing(target.name(), all)));
            if (all.value().isEmpty()) {
                findings.addAll(WithoutConnect.check(target));
            }
            diagnoses.add(new Diagnosis(Pipeline.of(Map.of()), findings));
        }
        return diagnoses;
    }

    private static Diagnosis ofDeployed(
            ConnectArgument connect,
            ConnectorFacts found,
            DeploymentRequest target,
            boolean awaitProgress,
            Consumer<String> status)
            throws InterruptedException {
        DeploymentRequest deployed = new DeploymentRequest(
                found.name(), found.config(), target.database(), target.kafka(), target.accepted());
        Deployment deployment = new Deployment(connect.client(), connect.reader(found.name()), deployed);
        List<Finding> findings = new ArrayList<>(state(found).stream().toList());
        try {
            Deployment.Plan review = deployment.plan();
            findings.addAll(review.problems());
            if (!review.complete()) {
                findings.addAll(ofFile(deployed).findings());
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
            findings.addAll(ofFile(deployed).findings());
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
                .orElseGet(
                        () -> Finding.error(
                                "KAFKA_CONNECT",
                                "worker",
                                all.reason().orElse(""),
                                "Start the worker, or correct --connect-url. --connector-config FILE also checks the settings and topics without it."));
    }

    private static Optional<Finding> state(ConnectorFacts connector) {
        String object = "connector " + connector.name();
        String path = ConnectClient.path(connector.name());
        // Starting a connector whose offset or publication is wrong would skip events.
        String last = "Fix any other errors first, then ";
        String restart = last + "POST " + path + "/restart?includeTasks=true";
        if (Set.of("PAUSED", "STOPPED").contains(connector.state())) {
            return Optional.of(Finding.error(
                    "CONNECTOR_" + connector.state(),
                    object,
                    object + " is " + connector.state(),
                    last + "PUT " + path + "/resume"));
        }
        if (!connector.failedTasks().isEmpty()) {
            String cause = connector.firstFailure().map(TaskFailure::cause).orElse("no cause given");
            String fix = connector
                    .firstFailure()
                    .flatMap(TaskFailure::fix)
                    .map(known -> known + " ")
                    .orElse("");
            return Optional.of(Finding.error("TASK_FAILED", object, "the task has failed: " + cause, fix + restart));
        }
        return connector.saysRunning()
                ? Optional.empty()
                : Optional.of(Finding.error(
                        "TASK_NOT_RUNNING",
                        object,
                        object + " is " + connector.state() + " and has no running task",
                        restart));
    }
}
