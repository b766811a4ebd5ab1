package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** An installation from the pages and programs of 0.10.0 keeps working with its own files after an upgrade. */
@Tag("full")
@RequiresProgram({"curl", "tar", "git", "mvn"})
class ReleasedPagesIT extends SharedServers {

    private static final String README = "README.md";
    private static final String HOW_TO = "docs/how-to/";
    private static final String SECOND = HOW_TO + "minimal-pipeline.md";
    private static final String THIRD = HOW_TO + "install-the-router.md";

    private Path release;

    @Test
    void theReleasesFilesAndCommandsWorkWithTheCurrentPrograms() throws Exception {
        release = ReleasedBuild.V0_10_0.home();
        startServers(Map.of());
        String installPlugin = block(README, "install-plugin.sh").replaceFirst("mvn .*", "");
        String deploy = block(THIRD, "outboxctl deploy");
        installTheRelease(installPlugin, deploy);

        use(TestHome.path());
        terminal.type(installPlugin);
        terminal.type("./outboxctl schema apply");
        restartWorker();

        assertThat(terminal.type(deploy)).endsWith(DELIVERS);
        restartMonitor(block(THIRD, "./slot-monitor"));
        keep(terminal.service(block(THIRD, "slot recover --watch"))).awaitOutput("outbox STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        assertThat(terminal.type(block(THIRD, "outboxctl doctor"))).contains("Errors: 0");
        assertEveryEventArrivesInOrder();

        // The upgrade notes' correction of the monitor's file.
        terminal.type("sed -i 's/^database.outbox.slots=.*/&,*/' production/slot-monitor.properties");
        restartMonitor(block(THIRD, "./slot-monitor"));
        awaitMetric("outbox_slot_discovered\\{.*slot=\"" + IDLE_SLOT + "\".*} 1.*");
    }

    /** The worker gets the settings of all three pages before its first start, which saves two restarts. */
    private void installTheRelease(String installPlugin, String deploy) throws Exception {
        use(release);
        terminal.type(installPlugin);
        terminal.type(block(README, "schema apply"));
        startWriting();
        server.execute(blocks(SECOND, "sql").get(0).lines().findFirst().orElseThrow());
        server.execute("SELECT pg_reload_conf()");
        terminal.typeKafkaTools(block(SECOND, "kafka-topics.sh"));
        terminal.type(block(SECOND, "database.password"));
        terminal.configureWorker(blocks(SECOND, "properties").get(0));
        terminal.type(block(THIRD, "outboxctl init"));
        terminal.type(block(THIRD, "connect-worker.properties"));
        restartWorker();

        Map<String, String> first =
                ConnectorVariant.settings(blocks(README, "json").get(0));
        first.put("database.port", String.valueOf(stack.postgres().port()));
        Files.writeString(folder.resolve(CONNECTOR_FILE), ConnectorVariant.json(first));
        assertThat(terminal.type(block(README, "outboxctl deploy"))).endsWith(DELIVERS);
        assertThat(terminal.type(deploy)).endsWith(DELIVERS);
        restartMonitor(block(THIRD, "./slot-monitor"));
    }

    private String block(String page, String command) throws IOException {
        return blocks(page, "sh").stream()
                .filter(block -> block.contains(command))
                .findFirst()
                .orElseThrow();
    }

    private List<String> blocks(String page, String language) throws IOException {
        return DocumentedBlocks.in(Files.readString(release.resolve(page)), language);
    }
}
