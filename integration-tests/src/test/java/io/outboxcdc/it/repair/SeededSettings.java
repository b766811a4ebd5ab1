package io.outboxcdc.it.repair;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** What a model's seed draws besides its layout. The periods are coprime, so consecutive seeds cover every combination. */
final class SeededSettings {
    private SeededSettings() {}

    static boolean hasCommitTimes(long seed) {
        return Math.floorMod(seed, 5) < 2;
    }

    /** Whether a recovery meets expired records that no audit has seen. */
    static boolean expiresUnaudited(long seed) {
        return Math.floorMod(seed, 3) == 2;
    }

    /** The seeds by whether their server has commit timestamps. */
    static Map<Boolean, List<Long>> byCommitTimes(LongStream seeds) {
        return seeds.boxed().collect(Collectors.partitioningBy(SeededSettings::hasCommitTimes));
    }
}
