package io.outboxcdc.delivery.ledger;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThat;

class ReplayedEventsTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 1, 0", "0, 2, 0, 0", "1, 3, 0, 0", "2, 1, 0, 1"})
    void aReplayMakesUpForALossButNeitherCausesNorHidesADuplicate(
            int records, int replays, long lost, long duplicated, @TempDir Path folder) {
        UUID id = new UUID(0, 2);
        try (Reconciliation ledger = new Reconciliation(folder, 2)) {
            ledger.committed(id, new Aggregate("order", "7"), 0, true, null, RowLabels.NONE);
            ledger.replayed(new Sighting(new UUID(0, 1), new Position(1, 0), false, false));
            for (int offset = 0; offset < records + replays; offset++) {
                Consumer<Sighting> note = offset < records ? ledger::seen : ledger::replayed;
                note.accept(new Sighting(id, new Position(0, offset), false, false));
            }

            Tally tally = ledger.judge(Settlement.FINAL, (finding, label, createdAt) -> {});

            assertThat(tally.count(Finding.Kind.LOST)).isEqualTo(lost);
            assertThat(tally.count(Finding.Kind.DUPLICATED)).isEqualTo(duplicated);
        }
    }
}
