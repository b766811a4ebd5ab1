package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ConnectorSettings;

import java.util.ArrayList;
import java.util.List;

/** Checks that the worker's MySQL or MariaDB connector can run {@code BinlogReconnectGuard}. */
final class BinlogGuardReview {

    private static final String UPGRADE = "Upgrade the worker's Debezium to 3.3 or later";

    private BinlogGuardReview() {}

    /** Adapts the findings about a binlog connector to the worker's {@code /connector-plugins}. */
    static List<Problem> adapt(List<Problem> findings, ConnectorSettings settings, JsonNode plugins) {
        PluginVersions versions = PluginVersions.of(plugins, settings.plugin("connector.class"));
        if (!versions.areBefore(3, 3)) {
            return findings;
        }
        String problem = "BinlogReconnectGuard cannot run on the worker's Debezium " + versions;
        List<Problem> adapted = new ArrayList<>(findings);
        adapted.replaceAll(found -> found.code().equals("converters")
                ? found.withFix(UPGRADE + ", then add the guard: " + problem + ".")
                : found);
        if (settings.list("converters").stream()
                .anyMatch(alias -> settings.plugin(alias + ".type").equals("BinlogReconnectGuard"))) {
            adapted.add(
                    Problem.error(
                            "DEBEZIUM_VERSION",
                            "worker",
                            problem,
                            UPGRADE
                                    + ". Until then, remove the guard from converters; a pause or an outage can then lose events."));
        }
        return adapted;
    }
}
