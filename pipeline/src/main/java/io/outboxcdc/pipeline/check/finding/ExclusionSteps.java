package io.outboxcdc.pipeline.check.finding;

import io.outboxcdc.pipeline.Problem;

import java.util.List;

import static java.util.stream.Collectors.joining;

/** The remedy for critical findings of a deployed connector. Their fixes alone leave the excluded rows undelivered. */
public final class ExclusionSteps {
    /** For advice to resume, when nothing shows why the connector was stopped. */
    public static final String UNLESS_EXCLUDED =
            "If it was stopped because rows were excluded, run outboxctl slot recover instead.";

    private ExclusionSteps() {}

    /** Whether the finding shows that rows exist and are not delivered. */
    public static boolean excludesRows(Problem finding) {
        return finding.level() == Problem.Level.CRITICAL && !finding.code().equals("TABLE_MISSING");
    }

    /** For the check of a file, whose settings may never have run. Only a fault in the database can have excluded rows. */
    public static Problem withLink(Problem finding) {
        return excludesRows(finding) && !isOfSetting(finding)
                ? finding.withFix("If the connector has run, apply this fix as part of"
                        + " docs/how-to/recover-and-fail-over.md#after-a-dropped-publication, which replays the excluded rows. "
                        + finding.fix())
                : finding;
    }

    public static String of(List<Problem> findings) {
        boolean ofSetting = findings.stream().anyMatch(ExclusionSteps::isOfSetting);
        return "Run outboxctl stop, so that new events do not overtake the excluded ones. "
                + findings.stream().map(Problem::fix).distinct().collect(joining(" "))
                + (ofSetting
                        ? " Change settings with Kafka Connect's PUT request, because deploy resumes the connector."
                        : "")
                + " Then run outboxctl slot recover, which replays the excluded rows and resumes the connector.";
    }

    private static boolean isOfSetting(Problem finding) {
        return finding.code().contains(".");
    }
}
