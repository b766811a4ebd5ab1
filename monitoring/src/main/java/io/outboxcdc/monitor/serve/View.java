package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The data that the pages show: the last sample and what was derived from it. Immutable.
 *
 * @param histories for the charts
 * @param parkedInboxes the inboxes that have parked messages, by database
 * @param resolved the latest alerts that have ended since the monitor started, newest first
 * @param incidents the open ones
 * @param idleJobs why an audit, retention or a recovery does not run
 */
public record View(
        HealthSample healthSample,
        List<Measurement> measurements,
        List<Alert> alerts,
        HealthReport health,
        Histories histories,
        Readiness readiness,
        Map<String, List<TableName>> parkedInboxes,
        List<Alert> resolved,
        List<Incident> incidents,
        List<String> receiverFailures,
        List<String> idleJobs) {
    private static final int RESOLVED_KEPT = 200;

    /** Before the first sample. */
    public static final View NONE = new View(
            HealthSample.NONE,
            List.of(),
            List.of(),
            HealthReport.NONE,
            Histories.NONE,
            Readiness.NONE,
            Map.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());

    /** The view after another sample. {@code raised} has the firing alerts, and those that this sample resolved. */
    public View after(
            HealthSample next, List<Measurement> measured, List<Alert> raised, HealthReport report, Histories lines) {
        Stream<Alert> ended = raised.stream().filter(alert -> alert.resolved().isPresent());
        return new View(
                next,
                measured,
                raised.stream().filter(alert -> alert.resolved().isEmpty()).toList(),
                report,
                lines,
                readiness.next(next),
                parkedInboxes,
                Stream.concat(ended, resolved.stream()).limit(RESOLVED_KEPT).toList(),
                incidents,
                receiverFailures,
                idleJobs);
    }

    public View with(Map<String, List<TableName>> inboxes, List<Incident> open, List<String> failures) {
        return new View(
                healthSample,
                measurements,
                alerts,
                health,
                histories,
                readiness,
                inboxes,
                resolved,
                open,
                failures,
                idleJobs);
    }

    public View withIdleJobs(List<String> reasons) {
        return new View(
                healthSample,
                measurements,
                alerts,
                health,
                histories,
                readiness,
                parkedInboxes,
                resolved,
                incidents,
                receiverFailures,
                reasons);
    }

    /**
     * Whether every configured database and Connect cluster answered in the last two samples.
     *
     * @param last what did not answer in the last sample
     * @param before what did not answer in the one before
     */
    public record Readiness(List<String> last, List<String> before) {

        private static final String NO_SAMPLE = "no sample was taken yet";

        static final Readiness NONE = new Readiness(List.of(NO_SAMPLE), List.of(NO_SAMPLE));

        Readiness next(HealthSample healthSample) {
            List<String> silent = new ArrayList<>();
            for (HealthSample.DatabaseStatus database : healthSample.databases()) {
                database.reading().reason().ifPresent(why -> silent.add("database " + database.name() + ": " + why));
            }
            for (HealthSample.ClusterStatus cluster : healthSample.clusters()) {
                cluster.reading()
                        .reason()
                        .ifPresent(why -> silent.add("Connect cluster " + cluster.name() + ": " + why));
            }
            return new Readiness(List.copyOf(silent), last);
        }

        /** Empty text if the monitor is ready. */
        String problems() {
            return String.join("\n", last.isEmpty() ? before : last);
        }
    }
}
