package io.outboxcdc.router.internal.connector.recovery;

import java.time.Duration;

/**
 * Keeps a list's queries short. A timeout of the driver or of a proxy restarts the reader, so it starts with one row: a retry at the
 * size that timed out would never end. Not thread-safe.
 */
final class BatchSize {

    private static final Duration FAST = Duration.ofMillis(250);
    private static final Duration SLOW = Duration.ofSeconds(2);

    private final int maxRows;
    private int rows = 1;

    BatchSize(int maxRows) {
        this.maxRows = maxRows;
    }

    int rows() {
        return rows;
    }

    /** Adapts the size to the duration of the last query. */
    void took(Duration time) {
        if (time.compareTo(FAST) < 0) {
            rows = (int) Math.min(maxRows, 2L * rows);
        } else if (time.compareTo(SLOW) < 0) {
            // A distant server is slow at any size.
            rows = (int) Math.min(maxRows, rows + 1L + rows / 8);
        } else {
            rows = Math.max(1, rows / 2);
        }
    }
}
