package io.outboxcdc.it.faults;

import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.monitor.alert.AlertRule;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A worker wakes up just when its successor has died. What would break: it keeps its task, which Kafka has fenced, while the
 * status stays the successor's RUNNING, and nothing is ever delivered again.
 */
@Tag("faults")
class WokenWorkerIT {

    @TempDir
    private Path folder;

    @Test
    @SuppressWarnings("try") // the monitor acts by itself
    void theMonitorStartsATaskThatHasDiedUnseen() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE, new StackSize(1, 2));
                Trial trial = stack.trial("worker SIGCONT when its successor has died, with the monitor")) {
            StackWorker sleeper = stack.workerOfTheTask();
            try (SlotMonitor monitor = monitor(stack.stack().postgres(), sleeper)) {
                trial.fault(sleeper.process()::freeze);
                trial.fault(() -> {
                    stack.workerOfTheTask().process().kill();
                    sleeper.process().thaw();
                });
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromiseButForOverlaps);
        }
    }

    private SlotMonitor monitor(PostgresAddress database, StackWorker worker) throws Exception {
        Path file = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "http.port=0",
                        "sample.interval=1s",
                        "state.file=" + folder.resolve("state.json"),
                        "databases=shop",
                        "database.shop.jdbc.url=jdbc:postgresql://%s:%d/%s"
                                .formatted(database.host(), database.port(), database.database()),
                        "database.shop.user=" + database.user(),
                        "database.shop.password=${env:PASSWORD}",
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + worker.url()));
        return SlotMonitor.start(
                ConfigurationReader.read(file, Map.of("PASSWORD", database.password()), AlertRule.names()));
    }
}
