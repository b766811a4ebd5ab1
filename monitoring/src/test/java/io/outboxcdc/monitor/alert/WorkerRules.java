package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;

import java.time.Duration;
import java.util.List;

import static io.outboxcdc.health.alert.Severity.PAGE;
import static io.outboxcdc.health.alert.Severity.WARNING;

/**
 * Rules on the metrics that a Connect worker serves itself ({@code monitoring/jmx-exporter/connect-worker.yml}). Only what
 * the monitor cannot see from outside: failed tasks, lag and dead letters have their rules in {@link AlertRule}.
 */
final class WorkerRules {

    static final List<PrometheusRule> ALL = List.of(
            new PrometheusRule(
                    "OutboxRecordsRefused",
                    PAGE,
                    grown("kafka_connect_producer_record_error_total"),
                    Duration.ZERO,
                    "Kafka rejected records from the connector",
                    List.of("connector")),
            new PrometheusRule(
                    "OutboxRecordsSkipped",
                    PAGE,
                    grown("kafka_connect_task_skipped_records_total"),
                    Duration.ZERO,
                    "Kafka Connect permanently dropped records",
                    List.of("connector")),
            new PrometheusRule(
                    "OutboxConnectorNotRunning",
                    WARNING,
                    "kafka_connect_connector_status{status!=\"running\"} == 1",
                    Duration.ofMinutes(5),
                    "The connector is not running",
                    List.of("connector", "status")),
            new PrometheusRule(
                    "OutboxWorkerSilent",
                    WARNING,
                    "absent(kafka_connect_worker_tasks)",
                    Duration.ofMinutes(2),
                    "No Connect worker serves metrics",
                    List.of()));

    private WorkerRules() {}

    /**
     * In the last ten minutes. A task that starts anew has a new counter, whose first value is often its last one:
     * {@code increase} does not see that. The value of then is the last one of five minutes, so that a scrape that failed
     * does not make an old counter look new.
     */
    private static String grown(String counter) {
        return "%1$s > 0 unless %1$s == last_over_time(%1$s[5m] offset 10m)".formatted(counter);
    }
}
