package io.outboxcdc.monitor;

import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Finds the rounds of an audit that would have nothing to compare: since before its last checkpoint, no row was inserted, and its
 * topics have neither gained nor lost a record. Skipping a round can only delay a finding, because the next one starts at the same
 * checkpoint. Not thread-safe.
 */
final class IdleRounds {

    /** Rounds run before the checkpoint counts as stale. They also find what the counters miss, such as an updated row. */
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(3);

    /** An operator who shortens the interval also wants earlier checkpoints of an idle outbox. */
    private static final int INTERVALS_OF_PAUSE = 12;

    /** What to do in place of a round. */
    enum Step {
        SKIP,
        /** The last step of a pause. A round would only store the old mark. */
        RENEW_MARK,
        ROUND
    }

    /** What a sample says about the outboxes. */
    record Source(Pipeline pipeline, Instant serverStart, long inserts) {}

    /** Reads what the audited topics hold now. */
    @FunctionalInterface
    interface Topics {
        List<Range> read() throws InterruptedException;
    }

    private final InstantSource clock;
    private final Duration pause;
    private @Nullable Source source;
    private @Nullable Set<Range> ranges;
    private Instant changed = Instant.MAX;
    private Step previous = Step.ROUND;

    IdleRounds(InstantSource clock, Duration interval) {
        this.clock = clock;
        this.pause = Collections.min(List.of(LONGEST_PAUSE, interval.multipliedBy(INTERVALS_OF_PAUSE)));
    }

    /** Call it before each round, with the latest sample's facts and its start. It asks Kafka only while the outboxes are idle. */
    Step next(Source seen, AuditFacts audit, Instant sampled, Topics topics) throws InterruptedException {
        if (!isUnchanged(seen, topics)
                || !isSettled(audit)
                || !checkpoint(audit, sampled).isAfter(changed)) {
            previous = Step.ROUND;
        } else if (checkpoint(audit, sampled).isAfter(clock.instant().minus(pause))) {
            previous = Step.SKIP;
        } else {
            previous = previous == Step.SKIP ? Step.RENEW_MARK : Step.ROUND;
        }
        return previous;
    }

    /** Lets the rounds run until they have stored another checkpoint. */
    void reset() {
        source = null;
    }

    private boolean isUnchanged(Source seen, Topics topics) throws InterruptedException {
        if (!seen.equals(source)) {
            source = seen;
            ranges = null;
            return false;
        }
        try {
            Set<Range> now = Set.copyOf(topics.read());
            if (!now.equals(ranges)) {
                ranges = now;
                changed = clock.instant();
            }
        } catch (KafkaException e) {
            // The round records the failure.
            reset();
            return false;
        }
        return true;
    }

    /** An open finding can end without a record, as when its event is discarded. */
    private static boolean isSettled(AuditFacts audit) {
        return audit.progress().isPresent()
                && audit.obstacle().isEmpty()
                && audit.missing().count() == 0
                && audit.unverified().count() == 0;
    }

    private static Instant checkpoint(AuditFacts audit, Instant sampled) {
        return sampled.minusMillis((long) (audit.progress().orElseThrow().ageSeconds() * 1000));
    }
}
