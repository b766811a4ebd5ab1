package io.outboxcdc.admin.internal.health;

import io.outboxcdc.admin.check.Finding;

import java.util.List;

import static java.util.stream.Collectors.joining;

/** The remedy for critical findings of a deployed connector. Their fixes alone leave the excluded rows undelivered. */
public final class ExclusionSteps {
    /** For advice to resume, when nothing shows why the connector was stopped. */
    public static final String UNLESS_EXCLUDED =
            "If it was stopped because rows were excluded, run outboxctl slot recover instead.";

    private ExclusionSteps() {}

    public static String of(List<Finding> findings) {
        boolean ofSetting = findings.stream().anyMatch(finding -> finding.code().contains("."));
        return "Run outboxctl stop, so that new events do not overtake the excluded ones. "
                + findings.stream().map(Finding::fix).distinct().collect(joining(" "))
                + (ofSetting ? " Use Kafka Connect's PUT request for that, because deploy resumes the connector." : "")
                + " Then run outboxctl slot recover, which replays the excluded rows and resumes the connector.";
    }
}
