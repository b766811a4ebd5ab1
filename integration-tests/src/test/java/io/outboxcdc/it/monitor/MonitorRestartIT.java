package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A monitor that restarts while Connect is unavailable keeps reading Kafka, and resolves no alert for lack of data. */
@Tag("full")
class MonitorRestartIT {

    @TempDir
    private Path folder;

    @Test
    void startedWhileConnectIsSilentItContinuesReadingHeartbeatsAndDeadLetters() throws Exception {
        try (WatchedPipeline watched = WatchedPipeline.start(folder, Map.of())) {
            watched.awaitHealthy(SOON);
            watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key("x"));
            await().atMost(SOON).until(() -> watched.told().contains("firing OutboxDeadLetters"));
            watched.monitor().close();

            String configuration = Files.readString(folder.resolve("monitor.properties"))
                    .replaceFirst("connect\\.main\\.url=.*", "connect.main.url=http://127.0.0.1:1");
            Path next = Files.writeString(folder.resolve("next.properties"), configuration);
            try (SlotMonitor monitor = WatchedPipeline.monitor(next)) {
                String metrics = monitor.url() + "metrics";
                await().atMost(SOON)
                        .until(
                                () -> watched.text(metrics),
                                text -> text.matches("(?s).*outbox_slot_connect_up\\{[^}]*} 0.*"));

                await().during(Duration.ofSeconds(5))
                        .atMost(SOON)
                        .untilAsserted(() -> assertThat(watched.text(metrics))
                                .containsPattern("outbox_slot_heartbeat_age_seconds\\{[^}]*} [0-9]\\.")
                                .containsPattern("outbox_slot_dead_letters_recently\\{[^}]*} 1"));
                assertThat(watched.told()).doesNotContain("resolved OutboxDeadLetters");
            }
        }
    }
}
