package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** An installation from the pages and programs of 0.12.0 keeps working with its own files after an upgrade. */
@Tag("full")
@RequiresProgram({"curl", "tar", "git", "mvn", "openssl", "psql"})
class ReleasedPagesIT extends SharedServers {

    private String readme;

    @BeforeEach
    void installTheRelease() throws Exception {
        Path release = ReleasedBuild.V0_12_0.home();
        readme = Files.readString(release.resolve("README.md"));
        startServers(Map.of());
        addIdleSlot();
        use(release);
        installPlugin();
        installTheService(release);
    }

    @Test
    void theReleasesFilesAndCommandsWorkWithTheCurrentPrograms() throws Exception {
        String startMonitor = block("./slot-monitor").replace(" >> monitor.log 2>&1", "");
        restartMonitor(startMonitor);

        upgradePlugin();
        terminal.type("./outboxctl schema apply");
        restartMonitor(startMonitor);

        terminal.type(block("schema apply"));
        assertThat(terminal.type(block("outboxctl deploy"))).endsWith(DELIVERS);
        monitor.awaitOutput("outbox: STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        assertThat(terminal.type(block("outboxctl doctor")))
                .contains("Errors: 0")
                .doesNotContain("SCHEMA_VERSION");
        assertEveryEventArrivesInOrder();
    }

    @Test
    void migrationsAndConnectsApiSufficeForTheUpgrade() throws Exception {
        upgradePlugin();

        terminal.type(DocumentedBlocks.in("docs/how-to/upgrade.md", "From 0.12.0", "sh")
                .get(1));
        terminal.type("psql -X -1 -v ON_ERROR_STOP=1 -d \"$JDBC_URL\" -f R__outbox.sql");

        int before = topics.records(ORDERS).size();
        worker.awaitUntil(() -> topics.records(ORDERS).size() > before + 20);
        assertEveryEventArrivesInOrder();
        assertThat(terminal.type("curl -s \"$CONNECT_URL/connectors/outbox/status\""))
                .contains("\"id\":0,\"state\":\"RUNNING\"");
        assertThat(terminal.type("./outboxctl doctor")).contains("Errors: 0").doesNotContain("SCHEMA_VERSION");
    }

    private void installPlugin() throws Exception {
        terminal.type(block("install-plugin.sh").replaceFirst("mvn .*", ""));
    }

    private void upgradePlugin() throws Exception {
        use(TestHome.path());
        installPlugin();
        restartWorker();
        // The upgrade says to wait for the task.
        worker.awaitOutput("Committing offsets for [1-9]");
    }

    private void installTheService(Path release) throws Exception {
        terminal.type(block("export JDBC_URL") + block("database.password"));
        terminal.configureWorker(DocumentedBlocks.in(readme, "properties").get(0));
        restartWorker();
        terminal.type(block("schema apply"));
        startWriting();

        Path file = folder.resolve(ShippedConnector.FILE);
        Files.createDirectories(file.getParent());
        Files.writeString(
                file,
                terminal.asTyped(Files.readString(release.resolve(ShippedConnector.FILE)))
                        .replace("5432", String.valueOf(stack.postgres().port()))
                        .replace("\"require\"", "\"disable\""));
        assertThat(terminal.type(block("outboxctl deploy"))).endsWith(DELIVERS);
    }

    private String block(String command) {
        return DocumentedBlocks.in(readme, "sh").stream()
                .filter(block -> block.contains(command))
                .findFirst()
                .orElseThrow();
    }
}
