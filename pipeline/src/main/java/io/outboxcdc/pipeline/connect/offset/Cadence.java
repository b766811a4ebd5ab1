package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.model.Pipeline;

import java.time.Duration;
import java.util.Optional;

/**
 * How often a healthy pipeline shows progress. A slot advances only when Connect stores an offset, and an idle connector has a new
 * offset only with a heartbeat.
 *
 * @param heartbeat the time between two heartbeats in Kafka
 * @param offsetFlush how long a delivered record waits for its offset to be stored; zero with exactly-once
 */
public record Cadence(Duration heartbeat, Duration offsetFlush) {

    /** Frequent enough for the slot's position to show what is delivered. */
    public static final Cadence CONTINUOUS = new Cadence(Duration.ZERO, Duration.ZERO);

    public static final String FLUSH_SETTING = "offset.flush.interval.ms";

    /** Connect's default {@code offset.flush.interval.ms}. Also assumed for a heartbeat interval that a config provider hides. */
    private static final Duration ASSUMED = Duration.ofMinutes(1);

    /** An interval so short that the thresholds already allow for it. */
    private static final Duration NEGLIGIBLE = Duration.ofSeconds(5);

    public static Cadence of(Pipeline pipeline, WorkerSettings worker) {
        Duration heartbeat = pipeline.sendsHeartbeats()
                ? millis(pipeline, "heartbeat.interval.ms").orElse(ASSUMED)
                : Duration.ZERO;
        Duration flush =
                worker.offsetFlushInterval().or(() -> declaredFlush(pipeline)).orElse(ASSUMED);
        if (worker.exactlyOnce().orElseGet(pipeline::requiresExactlyOnce)) {
            if (pipeline.settings().keyword("transaction.boundary", "poll").equals("interval")) {
                heartbeat = heartbeat.plus(
                        millis(pipeline, "transaction.boundary.interval.ms").orElse(flush));
            }
            flush = Duration.ZERO;
        }
        Cadence cadence = new Cadence(heartbeat, flush);
        return cadence.confirmationDelay().compareTo(NEGLIGIBLE) <= 0 ? CONTINUOUS : cadence;
    }

    /** The longest time between two advances of the slot. */
    public Duration confirmationInterval() {
        return heartbeat.plus(offsetFlush);
    }

    /** The greatest age of the slot's position. With a query, a heartbeat carries the position that the previous one wrote. */
    public Duration confirmationDelay() {
        return confirmationInterval().plus(heartbeat);
    }

    /**
     * The flush interval that the connector's configuration declares, if it exceeds the default. Connect ignores this worker
     * setting there, and it is often set by mistake, so it may only relax the thresholds.
     */
    public static Optional<Duration> declaredFlush(Pipeline pipeline) {
        return millis(pipeline, FLUSH_SETTING).filter(declared -> declared.compareTo(ASSUMED) > 0);
    }

    private static Optional<Duration> millis(Pipeline pipeline, String setting) {
        return pipeline.settings().number(setting).map(Duration::ofMillis);
    }
}
