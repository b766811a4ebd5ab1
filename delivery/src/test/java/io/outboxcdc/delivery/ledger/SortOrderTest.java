package io.outboxcdc.delivery.ledger;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class SortOrderTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 255, 256, 257, 5_000})
    void itSortsAsTheComparatorDoesWhereverThePrefixesDiffer(int size) {
        Random random = new Random(size);
        List<Sighting> items = Stream.generate(() -> new Sighting(
                        // Both signs, equal prefixes, and prefixes that differ only in the bits of the index.
                        new UUID(random.nextLong() >> random.nextInt(Long.SIZE), random.nextInt(-1, 2)),
                        new Position(0, random.nextInt(2)),
                        random.nextBoolean(),
                        random.nextBoolean()))
                .limit(size)
                .toList();

        assertThat(SortOrder.SIGHTING.sort(items))
                .isEqualTo(items.stream().sorted(Sighting.ORDER).toList());
    }
}
