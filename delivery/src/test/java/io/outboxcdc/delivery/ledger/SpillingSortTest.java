package io.outboxcdc.delivery.ledger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Sorts items through temporary files without losing any, and leaves no file behind. */
class SpillingSortTest {

    @Test
    void spilledItemsCanBeReadInOrderRepeatedly(@TempDir Path folder) {
        List<Sighting> items = sightings(20_000);
        try (SpillingSort<Sighting> sort = sort(folder, 7)) {
            items.forEach(sort::add);

            List<Sighting> once = new ArrayList<>();
            sort.sorted().forEachRemaining(once::add);
            List<Sighting> again = new ArrayList<>();
            sort.sorted().forEachRemaining(again::add);

            assertThat(once).isSortedAccordingTo(Sighting.ORDER);
            // Counted, because AssertJ compares unordered lists in quadratic time.
            assertThat(counts(once)).isEqualTo(counts(items));
            assertThat(again).isEqualTo(once);
        }
    }

    @Test
    void spillFilesAreUnlinkedSoThatTheyEndWithTheProcess(@TempDir Path folder) throws IOException {
        try (SpillingSort<Sighting> sort = sort(folder, 7);
                Stream<Path> files = Files.list(folder)) {
            sightings(50).forEach(sort::add);

            assertThat(files).isEmpty();
        }
    }

    @Test
    void aFolderThatIsNotThereIsNamed(@TempDir Path folder) {
        Path missing = folder.resolve("missing");

        assertThatThrownBy(() -> sort(missing, 7))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(missing.toString());
    }

    private static Map<Sighting, Long> counts(List<Sighting> items) {
        return items.stream().collect(Collectors.groupingBy(item -> item, Collectors.counting()));
    }

    private static SpillingSort<Sighting> sort(Path folder, int inMemory) {
        return new SpillingSort<>(Codecs.SIGHTING, SortOrder.SIGHTING, folder, inMemory);
    }

    private static List<Sighting> sightings(int count) {
        Random random = new Random(1);
        return Stream.generate(() -> new Sighting(
                        new UUID(random.nextInt(100), random.nextLong()),
                        new Position(random.nextInt(3), random.nextInt(1_000)),
                        random.nextBoolean(),
                        random.nextBoolean()))
                .limit(count)
                .toList();
    }
}
