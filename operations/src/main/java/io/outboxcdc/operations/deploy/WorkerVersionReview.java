package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ConnectorSettings;

import java.util.Optional;

/** Checks that the worker's Debezium runs on its Kafka. Before 3.7, Debezium uses a class that Kafka 4.4 has moved. */
final class WorkerVersionReview {

    private WorkerVersionReview() {}

    /** {@code plugins} lists all of the worker's plugins, among which Kafka's own converter has the worker's version. */
    static Optional<Problem> finding(ConnectorSettings settings, JsonNode plugins) {
        PluginVersions debezium = PluginVersions.of(plugins, settings.plugin("connector.class"));
        PluginVersions kafka = PluginVersions.of(plugins, "kafka.connect.json.JsonConverter");
        // Higher numbers can be a vendor's own, for an older Kafka.
        boolean hasMovedTheClass = !kafka.areBefore(4, 4) && kafka.areBefore(5, 0);
        if (!hasMovedTheClass || !debezium.areBefore(3, 7)) {
            return Optional.empty();
        }
        return Optional.of(Problem.error(
                "DEBEZIUM_VERSION",
                "worker",
                "no task of Debezium " + debezium + " can start on Kafka Connect " + kafka,
                "Upgrade the worker's Debezium to 3.7 or later."));
    }
}
