package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.UnsafeSetting;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * A connector to deploy.
 *
 * @param database empty to skip the database checks
 * @param kafka client properties; empty to skip the topic checks
 * @param accepted the codes of findings that do not block the deployment
 */
public record DeploymentRequest(
        String name,
        Map<String, String> settings,
        Optional<DatabaseAddress> database,
        Optional<Properties> kafka,
        Set<String> accepted) {

    /** The worker refuses an unsafe setting too, so its acceptance is both a code and a part of the settings. */
    public DeploymentRequest {
        if (Pipeline.of(settings).usesOutboxConnector()) {
            settings = UnsafeSetting.accepting(settings, accepted);
        }
        accepted = new HashSet<>(accepted);
        accepted.addAll(UnsafeSetting.acceptedIn(settings));
    }

    public DeploymentRequest withoutKafka() {
        return new DeploymentRequest(name, settings, database, Optional.empty(), accepted);
    }

    /** Downgrades the accepted findings. */
    public List<Problem> applyAccepted(List<Problem> problems) {
        return problems.stream()
                .map(problem -> accepted.contains(problem.code()) ? problem.accepted() : problem)
                .toList();
    }
}
