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

/** An installation from the pages and programs of 0.11.0 keeps working with its own files after an upgrade. */
@Tag("full")
@RequiresProgram({"curl", "tar", "git", "mvn"})
class ReleasedPagesIT extends SharedServers {

    private static final String README = "README.md";
    private static final String PRODUCTION =
            Path.of("docs", "how-to", "go-to-production.md").toString();
    private static final String CONNECTOR_FILE = "connector-configs/minimal/outbox-connector.json";
    private static final String MONITOR_FILE = "connector-configs/minimal/slot-monitor.properties";

    private Path release;

    @Test
    void theReleasesFilesAndCommandsWorkWithTheCurrentPrograms() throws Exception {
        release = ReleasedBuild.V0_11_0.home();
        startServers(Map.of());
        addIdleSlot();
        String installPlugin = block(README, "install-plugin.sh").replaceFirst("mvn .*", "");
        String deploy = block(PRODUCTION, "outboxctl deploy");
        String[] services = block(PRODUCTION, "./slot-monitor").split(" > \\w+\\.log 2>&1 &\n", -1);
        installTheRelease(installPlugin, deploy);
        restartMonitor(services[0]);

        use(TestHome.path());
        terminal.type("./outboxctl schema apply");
        terminal.type(installPlugin);
        restartWorker();

        assertThat(terminal.type(deploy)).endsWith(DELIVERS);
        restartMonitor(services[0]);
        keep(terminal.service(services[1])).awaitOutput("outbox STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        assertThat(terminal.type(block(PRODUCTION, "outboxctl doctor")))
                .contains("Errors: 0")
                .doesNotContain("SCHEMA_VERSION");
        assertEveryEventArrivesInOrder();
    }

    /** The worker and the connector get the settings of both pages at once, which saves a restart. */
    private void installTheRelease(String installPlugin, String deploy) throws Exception {
        use(release);
        Files.createDirectories(folder.resolve(MONITOR_FILE).getParent());
        Files.copy(release.resolve(MONITOR_FILE), folder.resolve(MONITOR_FILE));
        terminal.type(installPlugin);
        terminal.type(block(README, "schema apply"));
        startWriting();
        terminal.type(block(PRODUCTION, "database.password"));
        terminal.configureWorker(blocks(PRODUCTION, "properties").get(0));
        restartWorker();

        Map<String, String> connector =
                ConnectorVariant.settings(blocks(README, "json").get(0));
        connector.put("database.port", String.valueOf(stack.postgres().port()));
        for (String lines : blocks(PRODUCTION, "json")) {
            connector.putAll(ConnectorVariant.settings(
                    "{" + terminal.asTyped(lines).strip().replaceFirst(",$", "") + "}"));
        }
        Files.writeString(folder.resolve(CONNECTOR_FILE), ConnectorVariant.json(connector));
        assertThat(terminal.type(deploy)).endsWith(DELIVERS);
        terminal.type(block(PRODUCTION, "schema apply"));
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
