package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.EscalationPolicy;

import java.util.Optional;

/**
 * Keeps a forecast's alert firing while the writes merely pause. The alert ends when there is no forecast, because the WAL's holder
 * has caught up, or when the headroom has grown.
 *
 * @param bytes the metric of the headroom
 * @param stillForecast holds while the time left is short enough for the alert to continue
 */
public record Headroom(Metric bytes, Condition stillForecast) {

    /** Empty unless the rule is a forecast. A page that has over a day left ends, so that it can page again. */
    public static Optional<Headroom> of(AlertRule rule) {
        if (!rule.isForecast()) {
            return Optional.empty();
        }
        Metric timeLeft = rule.metrics().iterator().next();
        double most =
                rule.severity() == Severity.PAGE ? EscalationPolicy.INVESTIGATE.seconds() : Double.POSITIVE_INFINITY;
        return Optional.of(new Headroom(
                timeLeft == Metric.LOST_ETA_SECONDS ? Metric.SAFE_WAL_BYTES : Metric.DISK_FREE_BYTES,
                Condition.below(timeLeft, most)));
    }
}
