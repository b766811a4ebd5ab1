package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Calls a transform or converter until it succeeds or rejects the record. Connect's own retries are unsafe for an outbox: when the
 * task stops, they drop the record and send the next.
 */
record Attempts(OutageWait outage) {

    private static final Logger LOG = LoggerFactory.getLogger(Attempts.class);
    private static final long FIRST_DELAY_MILLIS = 250;
    private static final long MAX_DELAY_MILLIS = 5_000;

    /** Returns null if the transform drops the record. */
    @Nullable
    SourceRecord apply(Stage stage, SourceRecord record) throws RejectedException {
        return call(
                stage.name(),
                DeadLetterReason.TRANSFORM_FAILED,
                () -> stage.step().apply(record));
    }

    <T> @Nullable T call(String step, DeadLetterReason reason, Supplier<@Nullable T> action) throws RejectedException {
        for (long delay = FIRST_DELAY_MILLIS; ; delay = Math.min(2 * delay, MAX_DELAY_MILLIS)) {
            try {
                return action.get();
            } catch (Exception | StackOverflowError e) {
                Failure failure = Failure.of(e);
                if (!failure.isOutage()) {
                    throw failure.rejection(step, reason)
                            .orElseThrow(() -> OutputException.misconfigured(failure.describe(step)));
                }
                pause(failure.describe(step), delay);
            }
        }
    }

    private void pause(String why, long millis) {
        LOG.warn("Delivery is waiting: {}. Retrying in {} ms.", why, millis);
        if (!outage.tryPause(Duration.ofMillis(millis))) {
            throw new OutputException(
                    TaskCode.OUTPUT_UNAVAILABLE,
                    "The task ended during an outage: " + why + ". A restart resumes at this record.");
        }
    }
}
