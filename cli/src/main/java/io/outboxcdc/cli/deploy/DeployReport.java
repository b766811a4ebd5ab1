package io.outboxcdc.cli.deploy;

import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.operations.deploy.Deployment.Plan;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.Rollout;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints the progress of {@code deploy}. {@code listsSettings} is whether to print those of a new connector. */
record DeployReport(CommandOutput output, ConnectArgument connect, boolean listsSettings) implements Rollout.Listener {

    @Override
    public void planned(DeploymentRequest request, Plan plan) {
        if (plan.complete()) {
            output.text()
                    .println("connector " + request.name() + " at " + connect.url() + " "
                            + plan.existing()
                                    .map(found -> "is " + found.reported().connector()
                                            + (found.reported().failedTasks().isEmpty()
                                                    ? ""
                                                    : ", and its task has FAILED"))
                                    .orElse("is new"));
        }
    }

    @Override
    public void changes(DeploymentRequest request, Plan plan, boolean refused) {
        plan.changes().forEach(change -> output.add("changes", Map.of("connector", request.name(), "change", change)));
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
