package io.outboxcdc.cli.doctor;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.arguments.FailoverArguments;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.arguments.TimeoutArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.health.verdict.StatusObserver;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.Probe;
import io.outboxcdc.operations.doctor.DiskProtection;
import io.outboxcdc.operations.doctor.DoctorReport;
import io.outboxcdc.operations.doctor.ReceiveBuffer;
import io.outboxcdc.operations.doctor.TransactionSupport;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/** Reports what is wrong with a pipeline. */
@Command(
        name = "doctor",
        description = {
            "Checks the connector, database and Kafka topics of a pipeline, and prints each finding with its fix.",
            "Changes no data unless --probe is given."
        },
        footer = {"Example:", "  outboxctl doctor --connector billing --probe"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:no errors (there may be warnings)",
            "1:the command failed",
            "2:invalid arguments",
            "3:errors found",
            "4:no errors, but the database or Kafka was not given, or the probe was not sent"
        })
public final class DoctorCommand extends PipelineCommand {

    @Mixin
    private ConnectorArgument connect = new ConnectorArgument(Access.READ);

    @Option(
            names = "--connector-config",
            paramLabel = "FILE",
            description =
                    "Read the configuration from a JSON, Strimzi YAML or properties file, and do not contact Kafka Connect.")
    private @Nullable Path file;

    @Mixin
    private TimeoutArgument timeout = new TimeoutArgument();

    @Mixin
    private FailoverArguments failover = new FailoverArguments();

    @Option(
            names = "--probe",
            arity = "0..1",
            fallbackValue = "probe",
            paramLabel = "TYPE",
            description =
                    "If no error is found, insert one event of this aggregate type (default: probe) per shard and wait for it in"
                            + " Kafka. Consumers of its topic receive it.")
    private @Nullable String probe;

    @Option(names = "--accept", paramLabel = "CODE", description = "Do not count this finding. Repeatable.")
    private Set<String> accepted = Set.of();

    @Option(
            names = "--exactly-once",
            description = "Check only whether the brokers allow the Connect workers to enable exactly-once.")
    private boolean exactlyOnce;

    @Override
    public Integer call() throws InterruptedException {
        return exactlyOnce ? checkBrokers() : checkPipeline();
    }

    private int checkBrokers() throws InterruptedException {
        if (probe != null || file != null) {
            throw new UsageError("--exactly-once checks only the brokers. Omit --probe and --connector-config.");
        }
        Properties client = timeout.applyTo(kafka.client());
        List<Problem> findings;
        try {
            findings = TransactionSupport.read(client).findings().stream()
                    .map(finding -> accepted.contains(finding.code()) ? finding.accepted() : finding)
                    .toList();
        } catch (KafkaException e) {
            throw new CommandFailure(KafkaClients.failure(client, e), e);
        }
        report(findings);
        return verdict(findings, TransactionSupport.NOT_CHECKED, true);
    }

    private int checkPipeline() throws InterruptedException {
        DeploymentRequest target = new DeploymentRequest(
                file == null ? connect.name() : connect.named().orElse(ConnectorSearch.DEFAULT),
                file == null ? Map.of() : PipelineArguments.settings(file),
                database.isGiven() || probe != null ? Optional.of(database.address()) : Optional.empty(),
                kafka.areGiven() || probe != null ? Optional.of(timeout.applyTo(kafka.client())) : Optional.empty(),
                accepted);
        failover.validate(target.database());
        List<DoctorReport> reports = file == null
                ? DoctorReport.ofShards(
                        connect.target(Set.of(), Map.of()),
                        target,
                        timeout.value().orElse(StatusObserver.OUTAGE),
                        probe == null,
                        output::say)
                : List.of(DoctorReport.ofFile(target));
        List<Problem> findings = new ArrayList<>(target.applyAccepted(reports.stream()
                .flatMap(each -> Stream.concat(
                        each.findings().stream(),
                        failover.findings(target.database(), each.pipeline(), each.findings()).stream()))
                .distinct()
                .toList()));
        findings.addAll(target.applyAccepted(DoctorReport.unusedSlots(target, reports)));
        target.database()
                .ifPresent(address -> reports.forEach(
                        report -> findings.addAll(target.applyAccepted(DiskProtection.check(address, report)))));
        // Speed matters only for a pipeline that works, and an unavailable Kafka must not cost another timeout.
        if (target.kafka().isPresent() && findings.stream().noneMatch(Problem::blocksDeployment)) {
            ReceiveBuffer.check(target.kafka().get()).ifPresent(findings::add);
        }
        for (DoctorReport report : reports) {
            if (probe != null && findings.stream().noneMatch(Problem::blocksDeployment)) {
                new Probe(report.pipeline(), database.address(), kafka.client(), output::say, output::put)
                        .send(probe)
                        .ifPresent(findings::add);
            }
        }
        output.put("connector", target.name());
        report(findings);
        return verdict(
                findings,
                Probe.NOT_SENT,
                target.database().isPresent() && target.kafka().isPresent());
    }

    private void report(List<Problem> findings) {
        List<Problem> sorted =
                findings.stream().sorted(Comparator.comparing(Problem::level)).toList();
        sorted.forEach(finding -> output.advise(finding.level() + " " + finding));
        output.put("findings", sorted);
    }

    /** A finding with the code {@code undecided} means that a check had no result. */
    private int verdict(List<Problem> findings, String undecided, boolean complete) {
        long errors = findings.stream().filter(Problem::blocksDeployment).count();
        long warnings = findings.stream()
                .filter(finding -> finding.level() == Problem.Level.WARNING)
                .count();
        if (!complete) {
            output.say("Some checks were skipped. Give both --jdbc-url and --bootstrap-servers.");
        }
        output.say("Errors: " + errors + ". Warnings: " + warnings + ".");
        if (errors > 0) {
            return output.finish("errors", 3);
        }
        return complete && findings.stream().noneMatch(finding -> finding.code().equals(undecided))
                ? output.finish("ok", 0)
                : output.finish("undecided", 4);
    }
}
