package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;

import java.util.List;

/** The connector's heartbeat, its deployed version, and conflicts with other connectors. */
final class ConnectorChecks {

    private ConnectorChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        HeartbeatChecks.run(pipeline, facts, out);
        for (ConnectorFacts connector : facts.connectors()) {
            if (connector.name().equals(facts.name())) {
                deployed(pipeline, connector, out);
            } else if (connector.reported().connector() != RunState.STOPPED) {
                neighbour(pipeline, connector, out);
            }
        }
    }

    /**
     * Checks that the deployed connector of this name is the same pipeline. A different database or slot may only mean a
     * failover, but with different tables or topics too, it is another service.
     */
    private static void identity(Pipeline pipeline, Pipeline deployed, Findings out) {
        if (!deployed.readsBinlog()
                && pipeline.database().equals(deployed.database())
                && !pipeline.differsFrom(deployed, "slot.name")) {
            return;
        }
        String name = "database.dbname";
        boolean comparable =
                pipeline.settings().isReference(name) == deployed.settings().isReference(name);
        boolean other = deployed.readsBinlog()
                || (comparable && pipeline.differsFrom(deployed, name))
                || pipeline.differsFrom(deployed, "topic.prefix")
                || pipeline.differsFrom(deployed, Pipeline.TABLES);
        out.errorIf(
                other,
                Checks.NAME_TAKEN,
                out.object() + " already reads slot "
                        + deployed.settings().text("slot.name").orElse("debezium") + " of " + deployed.database()
                        + ": this configuration replaces that pipeline",
                "Deploy a second pipeline under its own name with --connector NAME. To move the existing one, add"
                        + " --accept " + Checks.NAME_TAKEN + ".");
    }

    private static void deployed(Pipeline pipeline, ConnectorFacts deployed, Findings out) {
        identity(pipeline, deployed.pipeline(), out);
        if (!pipeline.usesOutboxConnector()) {
            debeziumsClass(pipeline, deployed.version(), out);
        }
        if (pipeline.differsFrom(deployed.pipeline(), "topic.prefix")) {
            String before = deployed.pipeline().settings().text("topic.prefix").orElse("");
            String problem = "the offset is stored under the prefix " + before + ": unconfirmed events are redelivered";
            out.warn("topic.prefix", problem, "Keep the prefix unless that is intended.");
        }
    }

    /** The defects of older versions, which {@code OutboxConnector} avoids. */
    private static void debeziumsClass(Pipeline pipeline, String version, Findings out) {
        if (version.matches("([0-2]\\.\\d+|3\\.[0-6])\\..*")) {
            String problem = "Debezium " + version + " can lose rows of COPY and overlapping transactions on restart";
            out.warn(
                    "DEBEZIUM_VERSION",
                    problem,
                    "Upgrade to Debezium 3.7 or later, or use OutboxConnector with 3.2 or later.");
        }
        for (String timeout : List.of("driver.socketTimeout", "database.socketTimeout")) {
            boolean set = !pipeline.settings().text(timeout).orElse("0").equals("0");
            if (set && version.matches("([0-2]\\.\\d+|3\\.[0-5])\\..*")) {
                out.warn(
                        timeout,
                        "with " + timeout + ", the JDBC driver of Debezium " + version
                                + " can lose events when the network pauses inside a message",
                        "Remove " + timeout + ".");
            }
        }
    }

    /**
     * Checks for conflicts with another connector. A second connector on a slot reports RUNNING and waits forever, or takes over
     * when the first stops.
     */
    private static void neighbour(Pipeline pipeline, ConnectorFacts other, Findings out) {
        boolean postgres =
                other.pipeline().settings().plugin("connector.class").matches("(Outbox|Postgres)(Connector)?");
        if (!postgres) {
            return;
        }
        // Slot names are unique per server, not per database.
        if (other.pipeline().server().equals(pipeline.server())
                && !pipeline.differsFrom(other.pipeline(), "slot.name")) {
            out.error(
                    "SLOT_SHARED",
                    "connector " + other.name() + " also reads slot "
                            + pipeline.slot().orElse("") + ": only one of them gets events",
                    "Give this connector its own slot. If it replaces the other one, stop that first."
                            + " To update the other one instead, name it with --connector.");
        } else if (!pipeline.differsFrom(other.pipeline(), "topic.prefix")) {
            out.error(
                    "TOPIC_PREFIX_SHARED",
                    "connector " + other.name()
                            + " has the same topic.prefix: their heartbeats mix, and a task stalls at"
                            + " startup because its metric names are taken",
                    "Give the newer connector its own topic.prefix.");
        }
    }
}
