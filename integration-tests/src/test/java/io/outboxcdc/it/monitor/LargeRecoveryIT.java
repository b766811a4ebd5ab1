package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.ServiceLogins;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The monitor, started from variables alone, keeps sampling while it recovers a million events. */
@Tag("full")
@Tag("alone")
class LargeRecoveryIT extends WatchedRecovery {
    private static final String TOPIC = "outbox.event.order";
    private static final int BACKLOG = 1_000_000;
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofMinutes(10);

    /** The default heap is a quarter of the machine's memory, so this is that of a machine with 1 GB. */
    private static final String SMALL_MACHINE = "-XX:MaxRAM=1g";

    @Test
    void aMillionEventsFitTheDefaultHeapAndAtMostOneSampleIsSkipped(@TempDir Path folder) throws Exception {
        LocalStack stack = pipeline.stack();
        kafka().createTopic(TOPIC, Map.of());
        pipeline.deployConnector();
        Map<String, String> environment = ServiceLogins.create(stack);
        environment.put("JAVA_OPTS", SMALL_MACHINE);
        String launcher = TestHome.path().resolve("slot-monitor").toString();
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 1_000, 100);
                LoggedProcess monitor = LoggedProcess.start(folder, environment, launcher, "--port", "0")) {
            URI url = URI.create(monitor.awaitOutput("runs at (\\S+)").group(1));
            events.write(1_000);
            events.awaitArrived(events.written(), SOON);
            monitor.awaitOutput("STREAMING");
            dropSlot(NAME, NAME);
            events.write(BACKLOG);

            stack.connect().resume(NAME);
            TreeSet<Long> samples = new TreeSet<>();
            await().atMost(LONG).pollInterval(Duration.ofSeconds(1)).until(() -> {
                samples.add(TestMonitors.detail(url).path("time").asLong());
                return monitor.log().contains("RECOVERED");
            });

            events.assertAllArriveOnce();
            assertThat(monitor.log()).doesNotContain("OutOfMemoryError", "NoClassDefFoundError");
            List<Long> pauses = pauses(new ArrayList<>(samples));
            System.out.println("Between samples: " + pauses);
            // Samples keep to their schedule, so one that is skipped doubles the pause.
            assertThat(pauses).isNotEmpty().allMatch(pause -> pause < 2.5 * SAMPLE_INTERVAL.toMillis());
        }
    }

    private static List<Long> pauses(List<Long> times) {
        return IntStream.range(1, times.size())
                .mapToObj(i -> times.get(i) - times.get(i - 1))
                .toList();
    }
}
