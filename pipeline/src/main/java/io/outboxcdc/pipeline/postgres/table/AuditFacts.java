package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Words;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the delivery audit has stored for a pipeline.
 *
 * @param progress empty before the first checkpoint
 * @param obstacle why the audit is not advancing, or empty text
 * @param duplicated found in the last hour
 */
public record AuditFacts(
        Optional<Progress> progress, String obstacle, Events missing, Events duplicated, Unverified unverified) {

    /** The prefix of an {@code obstacle} that describes a normal wait rather than a failure. */
    public static final String WAITING = "waiting for ";

    /** The {@code obstacle} of an audit that no monitor runs. */
    public static final String LEFT_TO_COMMAND = WAITING + "the next run of outboxctl maintain";

    public static final int STALE_SECONDS = 300;

    /**
     * How long the audit may wait before it counts as stalled. The limit is long, because backlogs and long transactions have
     * their own alerts.
     */
    private static final int MAX_WAIT_SECONDS = 6 * 3600;

    public static final String TABLE_FREE = "logical messages have no rows to compare";
    public static final String RELAYED = "the monitor does not know the polling relay's routing; run outboxctl verify";

    /**
     * The rows written from {@code since} up to the last checkpoint were compared with Kafka.
     *
     * @param ageSeconds of that checkpoint, by the database's clock
     * @param unverified all events that were neither found nor missing
     * @param notAuditable those among them that the set-up hides
     * @param doubt the latest reason for these
     * @param doubtful whether that applied in the last hour
     */
    public record Progress(
            Instant since,
            double ageSeconds,
            long verified,
            long unverified,
            long notAuditable,
            String doubt,
            boolean doubtful) {}

    /** A count up to {@link #MAX_COUNT}, and the first few ids. */
    public record Events(long count, List<String> ids) {
        public static final int MAX_COUNT = 100_000;
        public static final Events NONE = new Events(0, List.of());

        public String describe(String noun) {
            return counted(noun) + listed();
        }

        public String counted(String noun) {
            return (count >= MAX_COUNT ? "at least " : "") + Words.count(count, noun);
        }

        /** The ids in parentheses, after a space. */
        public String listed() {
            return " (" + String.join(", ", ids).replaceAll("[\\p{Cc}\\p{Cf}]", "?")
                    + (count > ids.size() ? ", ...)" : ")");
        }
    }

    /**
     * The events whose rows are kept because a one-off change may explain their absence.
     *
     * @param count at most {@link Events#MAX_COUNT}
     * @param period when they were created, as text; empty if that is unknown
     */
    public record Unverified(long count, String period, List<String> reasons) {

        public static final Unverified NONE = new Unverified(0, "", List.of());

        public String describe() {
            return (count >= Events.MAX_COUNT ? "at least " : "") + Words.count(count, "unverified event") + period
                    + " (" + String.join("; ", reasons) + ")";
        }
    }

    /** Whether its rounds fail or have stopped. */
    public boolean isBlocked() {
        return !obstacle.isEmpty() && !obstacle.startsWith(WAITING);
    }

    /** Whether an audit that has started needs an operator. */
    public boolean isStalled() {
        return progress.isPresent()
                && !obstacle.equals(LEFT_TO_COMMAND)
                && progress.get().ageSeconds() > (isBlocked() ? STALE_SECONDS : MAX_WAIT_SECONDS);
    }

    public static AuditFacts notAudited(String reason) {
        return new AuditFacts(Optional.empty(), reason, Events.NONE, Events.NONE, Unverified.NONE);
    }
}
