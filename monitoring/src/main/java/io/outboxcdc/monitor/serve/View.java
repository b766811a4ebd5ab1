package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.internal.health.HealthReport;
import io.outboxcdc.admin.internal.metric.Measurement;
import io.outboxcdc.admin.internal.sample.Snapshot;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.monitor.alert.Alert;

import java.util.List;
import java.util.Map;

/**
 * The data that the pages show: the last sample and what was derived from it. Immutable.
 *
 * @param histories for the charts
 * @param parkedInboxes the inboxes that have parked messages, by database
 */
public record View(
        Snapshot snapshot,
        List<Measurement> measurements,
        List<Alert> alerts,
        HealthReport health,
        Histories histories,
        Readiness readiness,
        Map<String, List<TableId>> parkedInboxes) {

    /** Before the first sample. */
    public static final View NONE =
            new View(Snapshot.NONE, List.of(), List.of(), HealthReport.NONE, Histories.NONE, Readiness.NONE, Map.of());

    /** The view after another sample. */
    public View after(
            Snapshot next, List<Measurement> measured, List<Alert> raised, HealthReport report, Histories lines) {
        return new View(next, measured, raised, report, lines, readiness.next(next), parkedInboxes);
    }

    public View withParked(Map<String, List<TableId>> inboxes) {
        return new View(snapshot, measurements, alerts, health, histories, readiness, inboxes);
    }
}
