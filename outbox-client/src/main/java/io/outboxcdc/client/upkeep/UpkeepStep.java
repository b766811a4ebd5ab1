package io.outboxcdc.client.upkeep;

import java.util.Locale;

/**
 * An action that a maintenance run performed or postponed.
 *
 * @param object the partition, or {@code outbox}
 * @param detail the range, the WAL position, the number of rows, or the reason for postponing
 */
public record UpkeepStep(Kind kind, String object, String detail) {

    /** The action. */
    public enum Kind {
        /** A future partition was created. */
        MADE,
        /** Expired rows of an unpartitioned outbox were deleted. */
        DELETED,
        /** A partition was detached, and its final WAL position recorded. */
        SEALED,
        /** A sealed partition was dropped after all slots confirmed its final position. */
        DROPPED,
        /** Expired data was kept, for the reason in the detail. The next run retries. */
        KEPT
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + object + ": " + detail;
    }
}
