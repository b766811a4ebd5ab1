package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Condition;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.MeasurementIndex;
import io.outboxcdc.health.alert.Subject;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.Forecast;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.alert.Diagnosis.Kind.CLEARING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;

/**
 * Decides which alerts fire. A condition must hold for its rule's duration before the alert fires, and stay clear for a while
 * before it resolves, so a value that oscillates around a threshold causes one alert. A forecast also needs more {@link Headroom}. Not thread-safe.
 */
public final class AlertEngine {

    private static final Duration UNSEEN = Duration.ofMinutes(2);

    /** In multiples of the usual time: a quarter of an hour by default. */
    private static final int LONGEST_QUIET = 15;

    private final Settings settings;
    private final Map<String, Track> tracks = new LinkedHashMap<>();

    /**
     * How alerts are raised.
     *
     * @param holds how long a condition has to hold, where that differs from the rule, by the rule's name
     * @param disabled names of rules that are left out
     */
    public record Settings(Duration resolveAfter, Map<String, Duration> holds, Set<String> disabled) {}

    /**
     * A current or recent condition, as stored in the state file.
     *
     * @param holding when it became true
     * @param gone when it cleared
     * @param firing whether the alert has fired
     * @param reason its cause
     * @param leastHeadroom in bytes, while a forecast's alert fires; empty in older state files
     */
    public record Track(
            AlertRule rule,
            Map<String, String> labels,
            Diagnosis detail,
            Instant holding,
            Optional<Instant> gone,
            boolean firing,
            Reason reason,
            Optional<Double> leastHeadroom) {

        private String key() {
            return Alert.key(rule, labels);
        }

        private Alert alert(Diagnosis text, Optional<Instant> resolved) {
            return new Alert(rule, labels, text, reason.told(), holding, resolved);
        }

        /** When the condition cleared. A clock that moved back must not delay the resolution. */
        private Instant goneSince(Instant now) {
            return gone.filter(time -> !time.isAfter(now)).orElse(now);
        }

        private Track withGone(Optional<Instant> since) {
            return new Track(rule, labels, detail, holding, since, firing, reason, leastHeadroom);
        }
    }

    /** Supplies what alerts say. */
    @FunctionalInterface
    public interface Details {

        /**
         * The finding and the remedy or, for a resolved alert, the current state.
         *
         * @param labels what the alert is about
         */
        Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended);

        /** The cause, for a condition whose causes have different remedies. The text must not vary while the cause stays the same. */
        default String reason(AlertRule rule, Map<String, String> labels) {
            return "";
        }
    }

    /** Raises alerts as the settings say. */
    public AlertEngine(Settings settings) {
        this.settings = settings;
    }

    /** What has to survive a restart. */
    public List<Track> save() {
        return List.copyOf(tracks.values());
    }

    /**
     * Restores the previous run's state. After a long downtime, pending conditions restart their timers, because they were not
     * observed.
     */
    public void restore(List<Track> saved, Duration away) {
        saved.stream()
                .filter(track -> track.firing() || away.compareTo(UNSEEN) <= 0)
                .forEach(track -> tracks.put(track.key(), track));
    }

    /** Returns the firing alerts, and those that this sample resolved. */
    public List<Alert> evaluate(Instant now, List<Measurement> measurements, Details details) {
        MeasurementIndex measured = new MeasurementIndex(measurements);
        List<Alert> alerts = new ArrayList<>();
        Map<String, Track> after = new LinkedHashMap<>();
        for (AlertRule rule : AlertRule.values()) {
            if (settings.disabled().contains(rule.alertName())) {
                continue;
            }
            for (Subject subject : Subject.of(rule, measured)) {
                Optional<Track> before = Optional.ofNullable(tracks.get(Alert.key(rule, subject.labels())));
                Optional<Double> headroom = rule.headroom().flatMap(room -> subject.value(room.bytes(), measured));
                if (subject.meets(rule.condition(), measured)
                        || before.filter(track -> onlyPauses(track, headroom, measured))
                                .isPresent()) {
                    Track track = holding(now, rule, subject, before, headroom, details);
                    tracks.remove(track.key());
                    after.put(track.key(), track);
                }
            }
        }
        // The remaining conditions have cleared or are no longer measured, as for a slot that was removed from the
        // configuration.
        for (Track track : tracks.values()) {
            if (!track.firing()) {
                // One unreadable sample must not reset the timer.
                Instant unseen = track.goneSince(now);
                if (isUnknown(track, measured) && Duration.between(unseen, now).compareTo(UNSEEN) <= 0) {
                    after.put(track.key(), track.withGone(Optional.of(unseen)));
                }
                continue;
            }
            if (isUnknown(track, measured)) {
                after.put(track.key(), track.withGone(Optional.empty()));
                continue;
            }
            Instant gone = track.goneSince(now);
            if (Duration.between(gone, now).compareTo(quietTime(track, gone, measured)) >= 0) {
                Diagnosis standing = details.of(track.rule(), track.labels(), true);
                alerts.add(track.alert(standing, Optional.of(gone)));
            } else {
                after.put(track.key(), track.withGone(Optional.of(gone)));
            }
        }
        after.values().stream()
                .filter(Track::firing)
                .map(track -> track.alert(detail(track, details), Optional.empty()))
                .forEach(alerts::add);
        tracks.clear();
        tracks.putAll(after);
        return alerts;
    }

    /**
     * How long a condition must stay clear. A lag or a forecast returns with the next batch job, or the connector's next stop, so an
     * alert that has fired for long outlasts such a cycle.
     */
    private Duration quietTime(Track track, Instant gone, MeasurementIndex measured) {
        Duration usual = settings.resolveAfter();
        // A forecast that still exists has ended its alert because there is more space.
        boolean forecastHasEnded = track.rule().isForecast()
                && track.rule().metrics().stream()
                        .noneMatch(timeLeft -> new Subject(track.labels())
                                .meets(Condition.below(timeLeft, Double.POSITIVE_INFINITY), measured));
        if (!forecastHasEnded && track.rule() != AlertRule.LAG_HIGH) {
            return usual;
        }
        Duration quarter = Duration.between(track.holding(), gone)
                .minus(hold(track.rule()))
                .dividedBy(4);
        return Collections.max(List.of(usual, Collections.min(List.of(quarter, usual.multipliedBy(LONGEST_QUIET)))));
    }

    private Duration hold(AlertRule rule) {
        return settings.holds().getOrDefault(rule.alertName(), rule.hold());
    }

    /** The alert's text. Once the condition has cleared, it omits the earlier remedy, which would mislead. */
    private static Diagnosis detail(Track track, Details details) {
        return track.gone()
                .map(since -> details.of(track.rule(), track.labels(), true)
                        .with(CLEARING, Diagnosis.CLEAR_SINCE + since.truncatedTo(ChronoUnit.SECONDS) + "."))
                .orElseGet(
                        () -> track.detail().with(FINDING, track.reason().changed() ? "The cause has changed." : ""));
    }

    /** Whether a forecast's alert has more time left only because the writes have slowed. */
    private static boolean onlyPauses(Track track, Optional<Double> headroom, MeasurementIndex measured) {
        return track.firing()
                && headroom.filter(bytes -> !hasGrown(track, bytes)).isPresent()
                && new Subject(track.labels())
                        .meets(track.rule().headroom().orElseThrow().stillForecast(), measured);
    }

    private static boolean hasGrown(Track track, double headroom) {
        return headroom > track.leastHeadroom().orElse(headroom) * Forecast.HEADROOM_GROWN;
    }

    /** Whether the condition's source is unreadable, in which case the last finding remains in effect. */
    private static boolean isUnknown(Track track, MeasurementIndex measured) {
        // After a restart, discovered slots have no series until their database responds.
        if (track.labels().containsKey("slot")
                && new Subject(track.labels()).meets(Condition.is(Metric.DATABASE_UP, 0), measured)) {
            return true;
        }
        return track.rule()
                .unknown()
                .map(unread -> new Subject(track.labels()).meets(unread, measured))
                .orElse(false);
    }

    private Track holding(
            Instant now,
            AlertRule rule,
            Subject subject,
            Optional<Track> before,
            Optional<Double> headroom,
            Details details) {
        // A clock that moved back must not delay the alert.
        Instant since =
                before.map(Track::holding).filter(time -> !time.isAfter(now)).orElse(now);
        boolean firing = before.map(Track::firing).orElse(false)
                || Duration.between(since, now).compareTo(hold(rule)) >= 0;
        String found = details.reason(rule, subject.labels());
        Reason reason = before.filter(Track::firing)
                .map(track -> track.reason().after(found, now))
                .orElseGet(() -> Reason.of(found, now));
        Diagnosis detail = details.of(rule, subject.labels(), false);
        // If the headroom has grown and the condition still holds, the comparison starts again from here.
        Optional<Double> least = headroom.filter(Double::isFinite)
                .map(bytes -> before.filter(track -> !hasGrown(track, bytes))
                        .flatMap(Track::leastHeadroom)
                        .map(earlier -> Math.min(earlier, bytes))
                        .orElse(bytes));
        return new Track(rule, subject.labels(), detail, since, Optional.empty(), firing, reason, least);
    }
}
