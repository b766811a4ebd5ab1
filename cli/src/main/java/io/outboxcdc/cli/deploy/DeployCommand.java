package io.outboxcdc.cli.deploy;

import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.arguments.FailoverArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.deploy.Deployment;
import io.outboxcdc.operations.deploy.Deployment.Plan;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.EnvironmentChecks;
import io.outboxcdc.operations.deploy.Rollout;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.TextFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Deploys connectors to a Connect cluster. */
@Command(
        name = "deploy",
        description = {
            "Checks a connector configuration, shows the changes, deploys it to Kafka Connect, and waits for progress.",
            "All findings are reported together, and any error prevents the deployment. An existing connector is updated."
        })
public final class DeployCommand extends PipelineCommand {

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The configuration: JSON, properties or, with --dry-run, a Strimzi KafkaConnector.")
    private Path firstFile = Path.of("");

    @Parameters(
            index = "1..*",
            paramLabel = "MORE",
            description =
                    "More configurations, such as those of the other shards. All are checked before any is deployed.")
    private List<Path> moreFiles = new ArrayList<>();

    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            description = "The connector's name (default: the one in the file, else OUTBOX_CONNECTOR or outbox).")
    private @Nullable String connector;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Add or replace a setting of the file. Repeatable.")
    private Map<String, String> overrides = new TreeMap<>();

    @Mixin
    private FailoverArguments failover = new FailoverArguments();

    @Option(names = "--dry-run", description = "Check and show the changes only.")
    private boolean dryRun;

    @Option(
            names = "--keep-existing",
            description =
                    "Do not update an existing connector; only show the differences. One left STOPPED by an interrupted"
                            + " deployment is started.")
    private boolean keepExisting;

    @Option(
            names = "--accept",
            paramLabel = "NAME",
            description = "Deploy despite a finding, given by its code in brackets. Repeatable.")
    private Set<String> accepted = Set.of();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "0",
            description =
                    "How long to wait for Kafka Connect and the database, such as 30s (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        List<DeploymentRequest> all = Stream.concat(Stream.of(firstFile), moreFiles.stream())
                .flatMap(file -> read(file).stream())
                .map(this::request)
                .toList();
        if (all.stream().map(DeploymentRequest::name).distinct().count() < all.size()) {
            throw new UsageError(
                    "several files have the same connector name. Give each a \"name\", and omit --connector.");
        }
        failover.validate(all.get(0).database());
        Rollout rollout = new Rollout(
                request -> new Deployment(connect.client(), connect.reader(request.name()), request),
                this::furtherFindings,
                keepExisting,
                dryRun,
                new DeployReport(output, connect, moreFiles.isEmpty() && dryRun));
        try {
            if (dryRun && !connect.isGiven()) {
                all.forEach(rollout::checkOffline);
            } else {
                awaitServers(all.get(0).database());
                rollout.run(all);
            }
        } catch (Rollout.RefusedException e) {
            return output.finish("refused", 1);
        }
        output.put("connectors", all.stream().map(DeploymentRequest::name).toList());
        return output.finish(dryRun ? "dry-run" : "deployed", 0);
    }

    private List<Problem> furtherFindings(DeploymentRequest request, List<Problem> known) {
        return Stream.concat(
                        EnvironmentChecks.ofDeployment(connect.target(Set.of(), Map.of()), request, known).stream(),
                        failover.findings(request.database(), Pipeline.of(request.settings()), known).stream())
                .toList();
    }

    private DeploymentRequest request(ConnectorFile read) {
        Map<String, String> settings = new LinkedHashMap<>(read.settings());
        settings.putAll(overrides);
        return new DeploymentRequest(
                Optional.ofNullable(connector)
                        .or(read::name)
                        .or(connect::configuredConnector)
                        .orElse(ConnectorSearch.DEFAULT),
                settings,
                database.isGiven() && !Pipeline.of(settings).readsBinlog()
                        ? Optional.of(database.address())
                        : Optional.empty(),
                kafka.optional(),
                accepted);
    }

    private List<ConnectorFile> read(Path file) {
        try {
            ConnectorFile.Contents contents = ConnectorFile.parseAll(TextFile.read(file));
            if (contents.strimzi() && !dryRun) {
                throw new CommandFailure(
                        file
                                + " is a Strimzi resource, and its operator reverts changes made through the REST API. Check it with --dry-run, then deploy it with kubectl apply.");
            }
            return contents.connectors();
        } catch (IOException e) {
            throw new UsageError("the file " + file + " cannot be read: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    "the file " + file + " is not a valid connector configuration: " + e.getMessage() + ".");
        }
    }

    private void awaitServers(Optional<DatabaseAddress> address) {

        if (!wait.isZero()) {
            Poll.until(connect.client()::isReady, wait);
            address.ifPresent(given -> given.awaitReady(wait, CommandFailure::new));
        }
    }

    /** Prints the progress of {@code deploy}. {@code listsSettings} is whether to print those of a new connector. */
    record DeployReport(CommandOutput output, ConnectArgument connect, boolean listsSettings)
            implements Rollout.Listener {

        @Override
        public void planned(DeploymentRequest request, Plan plan) {
            if (plan.complete()) {
                output.text()
                        .println("connector " + request.name() + " at " + connect.url() + " "
                                + plan.existing()
                                        .map(found -> "is " + found.reported().connector()
                                                + (found.reported()
                                                                .failedTasks()
                                                                .isEmpty()
                                                        ? ""
                                                        : ", and its task has FAILED"))
                                        .orElse("is new"));
            }
        }

        @Override
        public void changes(DeploymentRequest request, Plan plan, boolean refused) {
            plan.changes()
                    .forEach(change -> output.add("changes", Map.of("connector", request.name(), "change", change)));
            // Every setting of a new connector is a change, which would bury the result.
            if (plan.existing().isPresent() || (listsSettings && !refused)) {
                plan.changes().forEach(change -> output.text().println("  " + change));
            }
        }

        @Override
        public void note(DeploymentRequest request, Problem finding) {
            output.add("findings", finding);
            String label = finding.level() == Problem.Level.WARNING ? "  warn  " : "  note  ";
            output.text().println(label + describe(request, finding));
        }

        @Override
        public void checked(DeploymentRequest request, boolean offline) {
            String limits = offline
                    ? "only the file was checked; pass --connect-url to check the worker too"
                    : skippedChecks(request);
            if (!limits.isEmpty()) {
                output.text().println("  " + limits);
            }
        }

        @Override
        public void progress(String line) {
            output.text().println(line);
        }

        @Override
        public void refused(DeploymentRequest request, List<Problem> findings) {
            output.text().flush();
            output.err().println("outboxctl: connector " + request.name() + " is not deployed:");
            for (Problem finding : findings) {
                output.add("findings", finding);
                output.err().println("  " + describe(request, finding));
            }
            output.err().flush();
        }

        private static String skippedChecks(DeploymentRequest request) {
            List<String> missing = new ArrayList<>();
            if (Pipeline.of(request.settings()).readsBinlog()) {
                missing.add("the database's settings (CALL outbox_check_server())");
            } else if (request.database().isEmpty()) {
                missing.add("slot, publication and stored offset (--jdbc-url)");
            }
            if (request.kafka().isEmpty()) {
                missing.add("existing topics (--bootstrap-servers)");
            }
            return missing.isEmpty() ? "" : "not checked: " + String.join(", ", missing);
        }

        private static String describe(DeploymentRequest request, Problem finding) {
            return CommandHints.ofConnector(request.name()).complete(finding.toString());
        }
    }
}
