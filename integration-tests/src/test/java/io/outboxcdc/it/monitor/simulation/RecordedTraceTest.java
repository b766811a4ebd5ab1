package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.state.SlotState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Replays the real slots that {@code SlotTraceIT} recorded. In {@code batch}, a job starts to write 1 MB/s after three minutes. In
 * {@code stop}, it writes throughout, a transaction is open from 30 to 120 s, and Debezium is stopped at 200 s.
 */
class RecordedTraceTest {

    /** At 1 MB/s, a slot that retained all WAL would be lost within the hour. */
    private static final long LIMIT = 2 * Sample.GB;

    @ParameterizedTest
    @CsvSource({
        "batch, outbox, FLUSHING",
        "batch, debezium, DISCOVERED",
        "batch, quiet, QUIET",
        "batch, quiet, DISCOVERED",
        "batch, reports, DISCOVERED",
        "batch, standby, DISCOVERED",
        "stop, outbox, FLUSHING",
        "stop, quiet, QUIET",
        "stop, reports, CONTINUOUS",
        "stop, standby, DISCOVERED"
    })
    void aSlotThatKeepsUpHasNoForecastAndNoAlert(String trace, String slot, Client client) throws IOException {
        Engine engine = new Engine(client, LIMIT);

        // The outbox connector was still starting at the first sample.
        for (Sample sample : read(trace, slot).subList(1, 55)) {
            Engine.Result result = engine.take(sample);
            assertThat(result.firing()).as("%s", sample).isEmpty();
            assertThat(result.secondsLeft()).as("%s", sample).isInfinite();
            assertThat(result.slot().finding().state())
                    .as("%s", sample)
                    .isIn(SlotState.OK, SlotState.HELD_BY_TRANSACTION);
        }
    }

    @ParameterizedTest
    @CsvSource({"stop, debezium, 200, 512", "stop, old_etl, 0, 256", "batch, old_etl, 180, 256"})
    void theFirstPageComesWithinAMinuteWithItsWarningAndTheTrueTime(
            String trace, String slot, int onset, long megabytes) throws IOException {
        Engine engine = new Engine(Client.DISCOVERED, megabytes * Sample.MB);
        Iterator<Sample> samples = read(trace, slot).iterator();
        Sample sample;
        Engine.Result result;
        do {
            sample = samples.next();
            result = engine.take(sample);
        } while (!result.pages());

        assertThat(sample.second()).isBetween(onset, onset + 60);
        assertThat(result.firing()).contains(AlertRule.SLOT_LOST_SOON, AlertRule.SLOT_LOST_IN_HOURS);
        assertThat(result.secondsLeft() / (megabytes - (double) sample.retained() / Sample.MB))
                .isBetween(0.75, 1.05);
    }

    @ParameterizedTest
    @CsvSource({
        "batch, outbox, 60, 58",
        "batch, debezium, 60, 53",
        "batch, reports, 1, 0",
        "stop, outbox, 60, 58",
        "stop, reports, 1, 0"
    })
    void theModelRetainsWhatTheRealSlotDid(String trace, String slot, int flushSeconds, int flushAt)
            throws IOException {
        List<Sample> real = read(trace, slot);
        // Aligns the restart points with those of the recording.
        int phase = trace.equals("stop") ? 13 : 3;
        SlotModel model = new SlotModel();
        double modelled = 0;
        double recorded = 0;
        for (int second = 1; second <= 270; second++) {
            Sample next = real.get((second + 4) / 5);
            model.write(
                    second + phase, (next.head() - real.get((second - 1) / 5).head()) / 5, next.writerSeconds() > 0);
            model.read(Long.MAX_VALUE, true);
            if (second % flushSeconds == flushAt) {
                model.flush();
            }
            // Before that, the real slots still retain the WAL of the set-up.
            if (second >= 120 && second == next.second()) {
                modelled += (double) model.sample(second, 0).retained();
                recorded += (double) next.retained();
            }
        }

        assertThat(modelled / recorded).isBetween(0.75, 1.25);
    }

    private static List<Sample> read(String trace, String slot) throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/slot-traces", trace + ".csv"))) {
            String[] cells = line.split(",", -1);
            if (cells[1].equals(slot)) {
                int second = Integer.parseInt(cells[0]);
                int writer = trace.equals("stop") && second > 30 && second <= 120 ? second - 30 : 0;
                samples.add(new Sample(
                        second,
                        Long.parseLong(cells[3]),
                        Long.parseLong(cells[4]),
                        Long.parseLong(cells[5]),
                        Long.parseLong(cells[6]),
                        cells[2].equals("t") ? 1 : 0,
                        writer,
                        0));
            }
        }
        assertThat(samples).hasSize(55);
        return samples;
    }
}
