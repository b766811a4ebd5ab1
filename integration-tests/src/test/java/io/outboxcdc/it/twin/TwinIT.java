package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.stack.JvmProfile;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.twin.ReadmePipeline.NAME;
import static io.outboxcdc.it.twin.ReadmePipeline.OLDEST_DEBEZIUM;
import static io.outboxcdc.it.twin.Twins.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** No {@link Disturbance} leaves our pipeline worse off than stock Debezium. */
@Tag("full")
@RequiresProgram("mvn")
class TwinIT {

    /** After a restart, each slot decodes from its own {@code restart_lsn}, which can be a few transactions apart. */
    private static final long DECODING_TOLERANCE_BYTES = 4 << 20;

    /** Until the next receipt, an offset lists each partition that has received a record. */
    private static final int ACKNOWLEDGEMENT_BYTES = 6;

    @TempDir
    Path home;

    @Test
    @Tag("ci")
    void aShortRun() throws Exception {
        compare(Releases.CURRENT, true, "NETWORK_PAUSES|BRIEF_PAUSE");
    }

    @ParameterizedTest(name = "Debezium {0}")
    @MethodSource("versions")
    void atLeastOnce(String debezium) throws Exception {
        compare(debezium, false, System.getProperty("twin.disturbances", ".*"));
    }

    @ParameterizedTest(name = "Debezium {0}")
    @MethodSource("versions")
    void exactlyOnce(String debezium) throws Exception {
        compare(debezium, true, System.getProperty("twin.disturbances", ".*"));
    }

    static String[] versions() {
        return System.getProperty("twin.debezium", OLDEST_DEBEZIUM + "," + Releases.CURRENT)
                .split(",", -1);
    }

    private void compare(String debezium, boolean exactlyOnce, String selection) throws Exception {
        List<Disturbance> selected = Stream.of(Disturbance.values())
                .filter(row -> row.name().matches(selection))
                .toList();
        assertThat(selected).isNotEmpty();
        // Two blocked producers fill the small heap, and its collections would then hide a stall.
        JvmProfile jvms = selected.contains(Disturbance.THROTTLED_LARGE_TRANSACTION)
                ? JvmProfile.THROUGHPUT
                : JvmProfile.QUICK_START;
        try (AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions();
                ReadmePipeline pipeline = new ReadmePipeline(home, debezium, exactlyOnce, jvms);
                Twins twins = new Twins(pipeline, home)) {
            twins.awaitDelivery();
            for (Disturbance disturbance : selected) {
                assertNoWorse(twins, disturbance, softly);
                if (exactlyOnce) {
                    assertThat(twins.events.duplicates())
                            .as("duplicates after %s", disturbance)
                            .isZero();
                }
            }
        }
    }

    private static void assertNoWorse(Twins twins, Disturbance disturbance, SoftAssertions softly) throws Exception {
        System.out.println(Instant.now() + " " + disturbance);
        long start = System.currentTimeMillis();
        twins.database.execute("SELECT pg_stat_reset_replication_slot(NULL)");
        int ourConnection = twins.pipeline.readerPort(NAME);
        int stockConnection = twins.pipeline.readerPort(STOCK);

        disturbance.apply(twins);
        twins.awaitDelivery();

        // One reconnection only doubles the counters, but a longer disturbance would repeat it.
        if (twins.pipeline.readerPort(STOCK) == stockConnection) {
            softly.assertThat(twins.pipeline.readerPort(NAME))
                    .as("our connection after %s", disturbance)
                    .isEqualTo(ourConnection);
        }
        for (String counter : List.of("total_bytes", "spill_bytes")) {
            long ours = twins.statistic(counter, NAME);
            long stock = twins.statistic(counter, STOCK);
            System.out.printf("  %s: ours %d, stock %d%n", counter, ours, stock);
            softly.assertThat(ours)
                    .as("%s after %s", counter, disturbance)
                    .isLessThanOrEqualTo(2 * stock + DECODING_TOLERANCE_BYTES);
        }
        await("retained WAL after " + disturbance)
                .atMost(SOON)
                .until(() -> twins.retainedBytes(NAME) <= twins.retainedBytes(STOCK) + Twins.SEGMENT_BYTES);
        softly.assertThat(twins.averageOffsetBytesSince(start))
                .as("bytes per offset after %s", disturbance)
                .isLessThan(Twins.OFFSET_BYTES + ACKNOWLEDGEMENT_BYTES * disturbance.writtenPartitions());
        softly.assertThat(twins.monitorActions())
                .as("the monitor's actions after %s", disturbance)
                .isEmpty();
    }
}
