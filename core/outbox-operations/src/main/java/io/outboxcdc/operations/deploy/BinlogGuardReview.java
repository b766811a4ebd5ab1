package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.ConnectorSettings;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks that the worker's MySQL or MariaDB connector can run {@code BinlogReconnectGuard}. */
final class BinlogGuardReview {

    private static final Pattern TOO_OLD = Pattern.compile("([0-2]\\.\\d+|3\\.[0-2])\\..*");
    private static final String UPGRADE = "Upgrade the worker's Debezium to 3.3 or later";

    private BinlogGuardReview() {}

    /** Adapts the findings about a binlog connector to the worker's {@code /connector-plugins}. */
    static List<Finding> adapt(List<Finding> findings, ConnectorSettings settings, JsonNode plugins) {
        List<String> versions = new ArrayList<>();
        for (JsonNode plugin : plugins) {
            if (plugin.path("class").asText().endsWith("." + settings.plugin("connector.class"))) {
                versions.add(plugin.path("version").asText());
            }
        }
        // Of several installed versions, Connect runs the newest.
        if (versions.isEmpty() || !versions.stream().allMatch(TOO_OLD.asMatchPredicate())) {
            return findings;
        }
        String problem = "BinlogReconnectGuard cannot run on the worker's Debezium " + versions.get(0);
        List<Finding> adapted = new ArrayList<>(findings);
        adapted.replaceAll(found -> found.code().equals("converters")
                ? found.withFix(UPGRADE + ", then add the guard: " + problem + ".")
                : found);
        if (settings.list("converters").stream()
                .anyMatch(alias -> settings.plugin(alias + ".type").equals("BinlogReconnectGuard"))) {
            adapted.add(
                    Finding.error(
                            "DEBEZIUM_VERSION",
                            "worker",
                            problem,
                            UPGRADE
                                    + ". Until then, remove the guard from converters; a pause or an outage can then lose events."));
        }
        return adapted;
    }
}
