package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorOffsets;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import static io.outboxcdc.sql.internal.task.ConnectorDefaults.NO_MESSAGES;
import static io.outboxcdc.sql.internal.task.ConnectorDefaults.PREFIXES;

/** What an update from Debezium's connector class to {@code OutboxConnector} changes. */
record ClassSwitchReview(Pipeline running, Pipeline next) {

    /** {@code plugins} is the worker's {@code /connector-plugins}. Only a switch reads the connector's offsets. */
    List<Problem> findings(JsonNode plugins, Supplier<JsonNode> offsets) {
        if (running.usesOutboxConnector() || !next.usesOutboxConnector()) {
            return List.of();
        }
        PluginVersions debezium = PluginVersions.of(plugins, "PostgresConnector");
        if (debezium.areBefore(3, 2)) {
            return List.of(Problem.error(
                    "DEBEZIUM_VERSION",
                    "worker",
                    "OutboxConnector cannot start on the worker's Debezium " + debezium
                            + ", so this update would stop delivery",
                    "Upgrade to Debezium 3.2 or later, or switch only the router:"
                            + " docs/how-to/switch-from-the-stock-router.md#keep-debeziums-connector-class"));
        }
        List<Problem> findings = new ArrayList<>();
        if (running.differsFrom(next, PREFIXES)
                && next.settings().list(PREFIXES).contains(NO_MESSAGES)) {
            findings.add(Problem.warning(
                    PREFIXES,
                    "connector.class",
                    "Debezium's class publishes logical messages, but OutboxConnector will drop them",
                    "If you consume any, list their prefixes in " + PREFIXES + "."));
        }
        // An idle connector keeps the offset of the version that it was upgraded from.
        if (debezium.areBefore(3, 7) || lacksRowCount(new ConnectorOffsets(offsets.get()))) {
            findings.add(Problem.warning(
                    "SWITCH_DUPLICATES",
                    "connector.class",
                    "an offset from Debezium before 3.7 does not count the rows at its position: the switch can duplicate the last event,"
                            + " or the last rows of a COPY, even with exactly-once",
                    "Check that consumers deduplicate on the id header:"
                            + " docs/how-to/switch-from-the-stock-router.md#check-your-debezium-version"));
        }
        return List.copyOf(findings);
    }

    private boolean lacksRowCount(ConnectorOffsets offsets) {
        Map<String, Object> offset =
                offsets.current(running.topicPrefix().orElse("")).orElse(Map.of());
        return OffsetKey.TYPE.text(offset).equals("INSERT") && !OffsetKey.ROWS.isIn(offset);
    }
}
