package io.outboxcdc.monitor.serve;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** How far back the page's charts go. */
public enum ChartRange {
    HOUR("", Duration.ofHours(1)),
    DAY("/24h", Duration.ofDays(1)),
    WEEK("/7d", Duration.ofDays(7));

    private final String suffix;
    private final Duration length;

    ChartRange(String suffix, Duration length) {
        this.suffix = suffix;
        this.length = length;
    }

    /** The range that a path names after the prefix {@code begin}; empty for any other path. */
    static Optional<ChartRange> of(String path, String begin) {
        return Arrays.stream(values())
                .filter(range -> path.equals(begin + range.suffix))
                .findFirst();
    }

    Duration length() {
        return length;
    }
}
