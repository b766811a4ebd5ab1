package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;

/** Checks a MySQL or MariaDB connector's reconnect guard and snapshot, and its conflicts with deployed connectors. */
final class BinlogChecks {

    static final String COPY = "Copy the setting from connector-configs/mysql/outbox-connector.json.";

    private static final String PREFIX = "topic.prefix";

    private BinlogChecks() {}

    static void run(Pipeline pipeline, Findings out) {
        if (pipeline.settings().list("converters").stream()
                .noneMatch(alias -> pipeline.settings().plugin(alias + ".type").equals("BinlogReconnectGuard"))) {
            out.warn(
                    "converters",
                    "no BinlogReconnectGuard in converters: a pause, an outage or a decoding error can lose events",
                    "The guard needs Debezium 3.3 or later. " + COPY);
        }
        for (Router router : pipeline.routers()) {
            if (pipeline.takesSnapshot() && router.dropsSnapshot()) {
                String key = router.setting("snapshot.events");
                out.error(
                        key,
                        key + "=drop: without a stored offset, existing rows are never published",
                        "Set it to route.");
            }
        }
    }

    static void identity(Pipeline pipeline, Pipeline deployed, Findings out) {
        if (!deployed.readsBinlog()
                || !pipeline.server().equals(deployed.server())
                || pipeline.differsFrom(deployed, PREFIX)
                || pipeline.differsFrom(deployed, "database.include.list")) {
            out.error(
                    Checks.NAME_TAKEN,
                    out.object()
                            + " has another server, database or topic.prefix: this configuration replaces that pipeline",
                    "Deploy a second pipeline with --connector NAME. To move the existing one, add --accept "
                            + Checks.NAME_TAKEN + ".");
        }
    }

    static void neighbour(Pipeline pipeline, ConnectorFacts other, Findings out) {
        unique(PREFIX, "their heartbeats and metrics mix", pipeline, other, out);
        unique("schema.history.internal.kafka.topic", "their table definitions mix", pipeline, other, out);
        if (pipeline.server().equals(other.pipeline().server())) {
            unique("database.server.id", "the server disconnects one of them", pipeline, other, out);
        }
    }

    private static void unique(String key, String effect, Pipeline pipeline, ConnectorFacts other, Findings out) {
        if (pipeline.settings().text(key).isPresent() && !pipeline.differsFrom(other.pipeline(), key)) {
            out.error(
                    key.equals(PREFIX) ? "TOPIC_PREFIX_SHARED" : key,
                    "connector " + other.name() + " has the same " + key + ": " + effect,
                    "Give the newer connector its own value.");
        }
    }
}
