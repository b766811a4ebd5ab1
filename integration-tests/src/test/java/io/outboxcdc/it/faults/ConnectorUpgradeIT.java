package io.outboxcdc.it.faults;

import io.outboxcdc.it.faults.WorkerInstallation.Software;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorPlugin;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A rolling upgrade of Debezium or Kafka Connect on two workers, as documented. The versions must form one group, and
 * resume at each other's offsets.
 */
@Tag("faults")
class ConnectorUpgradeIT {

    private static final String PAGE = "docs/how-to/upgrade.md";
    private static final Pattern UNKNOWN_SETTING = Pattern.compile("unknown setting ([\\w.]+)");

    @ParameterizedTest
    @CsvSource({"DEBEZIUM, EXACTLY_ONCE", "DEBEZIUM, AT_LEAST_ONCE", "CONNECT, EXACTLY_ONCE", "CONNECT, AT_LEAST_ONCE"})
    void anotherVersionResumesAtTheStoredOffset(Software software, Profile profile, @TempDir Path home)
            throws Exception {
        WorkerInstallation installation = WorkerInstallation.in(home);
        installation.installEarlier(software);
        try (FaultStack stack = FaultStack.startIn(home, profile, new StackSize(1, 2));
                Trial trial = stack.trial("upgrade of %s on two workers, and back".formatted(software.label))) {
            installation.installCurrent(software);
            startEachWorkerAnew(stack, trial, software, profile);
            installation.installEarlier(software);
            startEachWorkerAnew(stack, trial, software, profile);

            Outcome outcome = trial.finish();
            assertThat(outcome).matches(Outcome::keepsThePromise);
            assertThat(outcome.taskRestarts()).isZero();
        }
    }

    private static void startEachWorkerAnew(FaultStack stack, Trial trial, Software software, Profile profile)
            throws Exception {
        List<StackWorker> workers = stack.stack().workers();
        String former = version(software, workers.get(0));
        for (StackWorker worker : workers) {
            assertThat(version(software, worker)).isEqualTo(former);
            trial.fault(worker.process()::stop);
            worker.process().start();
            ConnectCalls.awaitRunning(worker.rest(), OutboxPipeline.CONNECTOR, SOON);
            assertThat(version(software, worker)).isNotEqualTo(former);
            assertThat(settingsUnknownTo(worker, stack, profile)).isEmpty();
        }
    }

    /** By the page's command, which must succeed: it only warns of a setting that the connector already has. */
    private static List<String> settingsUnknownTo(StackWorker worker, FaultStack stack, Profile profile)
            throws Exception {
        String command = DocumentedBlocks.in(PAGE, "Plugin, Debezium and Kafka Connect", "sh")
                .get(0)
                .strip()
                .replace(
                        "$CONNECTOR_FILE", ConnectorVariant.file(profile.file()).toString());
        String output = Shell.run(
                command,
                Map.of(
                        "CONNECT_URL",
                        worker.url().toString(),
                        "JDBC_URL",
                        stack.stack().postgres().jdbcUrl()));
        return UNKNOWN_SETTING
                .matcher(output)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static String version(Software software, StackWorker worker) {
        return ConnectCalls.plugins(worker.rest()).stream()
                .filter(plugin -> plugin.className().equals(software.plugin))
                .map(ConnectorPlugin::version)
                .findFirst()
                .orElseThrow();
    }
}
