package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * An open write transaction.
 *
 * @param id its name if it is prepared, and otherwise its process id
 * @param owner its user, database and application
 * @param idleSeconds since its last statement ended; empty while one runs, or if the server does not say
 * @param statement the keywords that begin its current or last statement
 */
public record OpenWriter(
        boolean prepared,
        String id,
        String xid,
        double seconds,
        String owner,
        OptionalDouble idleSeconds,
        Optional<String> statement) {

    /** The oldest transaction, if it has reached {@code age}. */
    static Optional<OpenWriter> oldest(ServerFacts server, Duration age) {
        return server.writers().stream().findFirst().filter(oldest -> oldest.seconds() >= age.toSeconds());
    }

    /** Offers to end the transaction only if it has been idle for {@code writerAge}, or the WAL nears a limit. */
    List<Step> remedy(ServerFacts server, long retainedBytes, Duration writerAge) {
        Optional<Evidence> idle = idleSeconds.isEmpty()
                ? Optional.empty()
                : Evidence.noProgress("The transaction", idleSeconds.getAsDouble(), writerAge);
        String harmless = idle.isPresent()
                ? "Ask the transaction's owner to finish it."
                : "Wait for the transaction, which releases the WAL when it ends.";
        return Steps.of(
                "The slot's client is not the cause. "
                        + (prepared ? "Ask its transaction manager whether it needs COMMIT PREPARED." : harmless),
                idle.or(() -> Evidence.nearLimit(
                                retainedBytes, Retention.Limits.of(server, true).space()))
                        .map(DestructiveStep::new)
                        .map(step -> prepared ? step.rollBackPrepared(id) : step.endTransaction(id, xid))
                        .orElse(""));
    }

    String describe() {
        String details =
                (owner.isEmpty() ? "" : " (" + Steps.inline(owner) + ")") + ", open for " + Words.duration(seconds);
        if (prepared) {
            return "prepared transaction " + DestructiveStep.literal(id) + details;
        }
        String activity = idleSeconds.isPresent() ? "idle after " : "running ";
        return "the transaction of pid " + id + details + " and " + activity + statement.orElse("a statement");
    }
}
