package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.sql.internal.task.OutboxName;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The connector's heartbeat, its deployed version, and conflicts with other connectors. */
final class ConnectorChecks {

    private static final String BROKERS = "producer.override.bootstrap.servers";

    private ConnectorChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        if (pipeline.readsBinlog()) {
            BinlogChecks.run(pipeline, out);
        } else {
            HeartbeatChecks.run(pipeline, facts, out);
        }
        for (ConnectorFacts connector : facts.connectors()) {
            if (connector.name().equals(facts.name())) {
                deployed(pipeline, connector, out);
            } else if (connector.reported().connector() != RunState.STOPPED) {
                neighbour(pipeline, connector, out);
                topics(pipeline, facts, connector, out);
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
                ownName(pipeline, "Deploy a second pipeline under its own name with --connector NAME.")
                        + " To move the existing one, add --accept " + Checks.NAME_TAKEN + ".");
    }

    private static void deployed(Pipeline pipeline, ConnectorFacts deployed, Findings out) {
        if (pipeline.readsBinlog()) {
            BinlogChecks.identity(pipeline, deployed.pipeline(), out);
            return;
        }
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
        if (pipeline.readsBinlog()) {
            BinlogChecks.neighbour(pipeline, other, out);
            return;
        }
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
                    ownName(pipeline, "Give the newer connector its own topic.prefix."));
        }
    }

    /** Two databases number their aggregates independently. A route that is already deployed may have distinct types. */
    private static void topics(Pipeline pipeline, Facts facts, ConnectorFacts other, Findings out) {
        String route = "route.topic.replacement";
        List<String> shared = sharedTopics(pipeline, other.pipeline());
        // A config provider may supply the same address, but one server cannot have two slots of one name.
        boolean distinct = !(pipeline.database() + other.pipeline().database()).contains("${")
                || !pipeline.differsFrom(other.pipeline(), "slot.name");
        if (!shared.isEmpty()
                && distinct
                && !pipeline.database().equals(other.pipeline().database())) {
            boolean known = facts.isDeployedWith(
                    deployed -> sharedTopics(deployed, other.pipeline()).containsAll(shared));
            out.add(
                    known ? Problem.Level.INFO : Problem.Level.ERROR,
                    route,
                    "connector " + other.name() + " publishes another database's events to " + shared.getFirst()
                            + ": aggregates with the same type and id mix",
                    ownName(pipeline, "Give this connector's router its own " + route + ".")
                            + " If no aggregate is in both databases, add --accept " + route + ".");
        }
    }

    private static List<String> sharedTopics(Pipeline pipeline, Pipeline other) {
        Set<String> ours = pipeline.chain().usualEventTopics();
        Set<String> theirs = other.chain().usualEventTopics();
        // A route without fixed text says nothing about its topics.
        if (ours.contains("*") || theirs.contains("*") || pipeline.differsFrom(other, BROKERS)) {
            return List.of();
        }
        return Stream.concat(ours.stream(), theirs.stream())
                .filter(topic -> Destination.matches(ours, topic) && Destination.matches(theirs, topic))
                .toList();
    }

    /** Where the names follow from {@code outbox.name}, changing only one of them would leave the topics shared. */
    private static String ownName(Pipeline pipeline, String otherwise) {
        if (!pipeline.settings()
                .text(OutboxName.OPTION)
                .equals(Optional.of(pipeline.topicPrefix().orElse("")))) {
            return otherwise;
        }
        return ("Install a second pipeline with outboxctl schema apply --name NAME, and set name and outbox.name to NAME in"
                        + " its file. If its outbox is already installed, only change the file, and also add slot.name=%s,"
                        + " publication.name=%s and database.user=%s.")
                .formatted(
                        pipeline.slotAsWritten(),
                        pipeline.publicationAsWritten(),
                        pipeline.role().orElse("ROLE"));
    }

    /** Whether the slot keeps moving while the outbox is quiet. */
    static final class HeartbeatChecks {

        private static final String MESSAGE = "pg_logical_emit_message";
        private static final String INTERVAL = "heartbeat.interval.ms";
        private static final String QUERY = "heartbeat.action.query";
        private static final String INITIAL = "database.initial.statements";
        private static final String EFFECT = "an idle outbox retains the WAL of busy tables";

        private HeartbeatChecks() {}

        static void run(Pipeline pipeline, Facts facts, Findings out) {
            boolean needsQuery = !pipeline.usesOutboxConnector();
            if (needsQuery && pipeline.settings().text(QUERY).isEmpty()) {
                out.warn(QUERY, "no " + QUERY + ": " + EFFECT, fix(false));
            } else if (!pipeline.sendsHeartbeats()
                    && pipeline.chain().heartbeatFilter().isEmpty()) {
                out.warn(INTERVAL, "no " + INTERVAL + ": " + EFFECT, "Set it to 1000.");
            } else if (needsQuery && !writesPublishedTable(pipeline, facts) && !pipeline.heartbeatMentions(MESSAGE)) {
                out.warn(QUERY, QUERY + " writes to no table of the slot's publication: " + EFFECT, fix(false));
            }
            if (needsQuery && !pipeline.settings().keyword(INITIAL, "").contains(MESSAGE)) {
                out.warn(INITIAL, "no message in " + INITIAL + ": after a restart " + EFFECT, fix(true));
            }
        }

        private static boolean writesPublishedTable(Pipeline pipeline, Facts facts) {
            return facts.database()
                    .flatMap(Catalog::publication)
                    .flatMap(Catalog.Publication::tables)
                    .map(tables -> tables.stream().anyMatch(pipeline::heartbeatMentions))
                    .orElse(true);
        }

        private static String fix(boolean transactional) {
            return "Use io.outboxcdc.router.OutboxConnector, which needs only " + INTERVAL
                    + ", or set this option to SELECT " + MESSAGE + "(" + transactional + ", 'heartbeat', '').";
        }
    }
}
