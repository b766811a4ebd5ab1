package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.deploy.Deployment.Plan;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.finding.ExclusionSteps;
import io.outboxcdc.pipeline.operation.OperationException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Deploys one or more connectors, and decides for each whether it is refused, kept, left unchanged or applied.
 *
 * @param failoverChecks returns further findings, given those that are already known
 */
public record Rollout(
        Function<DeploymentRequest, Deployment> deployments,
        BiFunction<DeploymentRequest, List<Problem>, List<Problem>> failoverChecks,
        boolean keepExisting,
        boolean dryRun,
        Listener listener) {

    private static final Comparator<Problem> BY_SEVERITY = Comparator.comparing(Problem::level);

    /** Presents the steps of a rollout. */
    public interface Listener {
        void planned(DeploymentRequest request, Plan plan);

        /** Receives the findings that prevent the deployment, before any others. */
        void refused(DeploymentRequest request, List<Problem> findings);

        void changes(DeploymentRequest request, Plan plan, boolean refused);

        /** Receives a finding that does not prevent the deployment. */
        void note(DeploymentRequest request, Problem finding);

        /** Called after the notes of the checks. {@code offline} means that no server was contacted. */
        void checked(DeploymentRequest request, boolean offline);

        void progress(String line);
    }

    /** Ends a rollout whose listener has received the reasons. */
    public static final class RefusedException extends OperationException {
        private RefusedException(DeploymentRequest request) {
            super("connector " + request.name() + " is not deployed");
        }
    }

    public void checkOffline(DeploymentRequest request) {
        conclude(request, Deployment.checkOffline(request), Optional.empty());
    }

    /** Checks all connectors before it deploys the first. */
    public void run(List<DeploymentRequest> requests) throws InterruptedException {
        if (requests.size() > 1) {
            for (DeploymentRequest request : requests) {
                Plan plan = deployments.apply(request).plan();
                if (!isKept(plan)) {
                    refuseIfBlocked(request, findings(plan));
                }
            }
        }
        for (DeploymentRequest request : requests) {
            deploy(request, deployments.apply(request));
        }
    }

    private void deploy(DeploymentRequest request, Deployment deployment) throws InterruptedException {
        Plan plan = deployment.plan();
        List<Problem> findings = new ArrayList<>(findings(plan));
        findings.addAll(request.applyAccepted(failoverChecks.apply(request, findings)));
        listener.planned(request, plan);
        if (isKept(plan)) {
            listener.changes(request, plan, false);
            listener.progress("Connector " + request.name() + " is unchanged."
                    + (plan.changes().isEmpty()
                            ? ""
                            : " The file differs, as shown; without --keep-existing it is deployed."));
            return;
        }
        conclude(request, findings, Optional.of(plan));
        boolean unchanged = plan.changes().isEmpty()
                && plan.existing().map(deployment::isStreaming).orElse(false);
        if (unchanged) {
            listener.progress("No change: connector " + request.name() + " has these settings.");
        }
        if (dryRun) {
            listener.progress("Nothing was done.");
            return;
        }
        if (!unchanged) {
            refuseIfBlocked(request, deployment.apply(plan));
        }
        List<Problem> unseen = deployment.awaitProgress(plan, deployment::observe, listener::progress);
        if (unseen.stream().anyMatch(Problem::blocksDeployment)) {
            throw new OperationException(unseen.get(0).toString());
        }
        unseen.forEach(finding -> listener.note(request, finding));
        listener.progress("Connector " + request.name() + (unseen.isEmpty() ? " delivers." : " runs."));
    }

    private boolean isKept(Plan plan) {
        return keepExisting && plan.existing().isPresent() && !plan.mayBeHalfDeployed();
    }

    /** The plan's findings. A shard without a connector is only a note, because shards are deployed one after the other. */
    private static List<Problem> findings(Plan plan) {
        return plan.problems().stream()
                .map(found -> found.code().equals(Checks.SHARD_WITHOUT_CONNECTOR) ? found.accepted() : found)
                .map(found -> plan.existing().isPresent() ? ExclusionSteps.withLink(found) : found)
                .toList();
    }

    /** Reports what needs action first: errors, warnings, notes, and then the changes. */
    private void conclude(DeploymentRequest request, List<Problem> findings, Optional<Plan> plan) {
        boolean refused = reportBlocking(request, findings);
        findings.stream()
                .filter(finding -> !finding.blocksDeployment())
                .sorted(BY_SEVERITY)
                .forEach(finding -> listener.note(request, finding));
        plan.ifPresent(planned -> listener.changes(request, planned, refused));
        listener.checked(request, plan.isEmpty());
        if (refused) {
            throw new RefusedException(request);
        }
    }

    private void refuseIfBlocked(DeploymentRequest request, List<Problem> findings) {
        if (reportBlocking(request, findings)) {
            throw new RefusedException(request);
        }
    }

    private boolean reportBlocking(DeploymentRequest request, List<Problem> findings) {
        List<Problem> blocking = findings.stream()
                .filter(Problem::blocksDeployment)
                .sorted(BY_SEVERITY)
                .toList();
        if (!blocking.isEmpty()) {
            listener.refused(request, blocking);
        }
        return !blocking.isEmpty();
    }
}
