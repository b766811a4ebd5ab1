package io.outboxcdc.it.monitor.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The WAL that a server writes in each second, in MB. Second 0 is the start of a stall, so earlier seconds are negative. */
@FunctionalInterface
interface WalLoad {

    double megabytesAt(int second);

    static WalLoad steady(double rate) {
        return second -> rate;
    }

    static WalLoad between(int from, int until, double rate) {
        return second -> second >= from && second < until ? rate : 0;
    }

    /** A job that first runs 20 s into the stall. */
    static WalLoad job(int everySeconds, int forSeconds, double megabytes) {
        return second -> Math.floorMod(second - 20, everySeconds) < forSeconds ? megabytes / forSeconds : 0;
    }

    /** The full-page images that follow each checkpoint, and fade within a few minutes. */
    static WalLoad checkpoints(double peakRate) {
        return second -> peakRate * Math.exp(-Math.floorMod(second - 100, 300) / 40.0);
    }

    /** The stall begins at night, when the rate is 30% of the average. */
    static WalLoad dayAndNight(double averageRate) {
        return second -> averageRate * (1 - 0.7 * Math.cos(2 * Math.PI * second / Day.SECONDS));
    }

    /**
     * Half an hour of {@code pg_current_wal_lsn()}, read every five seconds from PostgreSQL 15 with default checkpoints and pgbench's
     * tables at scale 5. The series {@code pgbench} has 25 transactions a second. The series {@code job} has three, and every two
     * minutes ten updates of 4,000 to 8,000 accounts. The stall begins after a minute.
     */
    static WalLoad recorded(String name) {
        try {
            List<Long> positions = Files.readAllLines(Path.of("src/test/resources/wal-series", name + ".txt")).stream()
                    .map(Long::valueOf)
                    .toList();
            return second -> {
                int sample = Math.floorDiv(second + 59, 5);
                return sample < 0 ? 0 : (positions.get(sample + 1) - positions.get(sample)) / 5.0 / Sample.MB;
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    default WalLoad plus(WalLoad other) {
        return second -> megabytesAt(second) + other.megabytesAt(second);
    }
}
