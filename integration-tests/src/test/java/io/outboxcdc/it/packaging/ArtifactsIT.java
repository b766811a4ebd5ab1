package io.outboxcdc.it.packaging;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Each installable artifact routes events on a worker that has nothing else in its plugin path. */
@RequiresProgram({"curl", "tar"})
@Tag("full")
class ArtifactsIT {

    @TempDir
    private static Path pluginPath;

    private static OutboxPipeline pipeline;
    private static Topics topics;

    @BeforeAll
    static void start() {
        pipeline = TestStacks.startWithoutConnector(
                TestHome.options().withWorkerSettings(Map.of("plugin.path", pluginPath.toString())));
        topics = new Topics(pipeline.stack());
    }

    @AfterAll
    static void stop() {
        if (topics != null) {
            topics.close();
        }
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tar xzf smt-outbox-router-$VERSION-plugin.tar.gz -C \"$PLUGIN_PATH\"",
                "(cd \"$PLUGIN_PATH\" && jar xf \"$OLDPWD/smt-outbox-router-$VERSION-plugin.zip\")",
                "(cd \"$PLUGIN_PATH\" && jar xf \"$OLDPWD/outboxcdc-smt-outbox-router-$VERSION.zip\")",
                "cp -r debezium/$DEBEZIUM/debezium-connector-postgres \"$PLUGIN_PATH\""
                        + " && cp smt-outbox-router-$VERSION.jar \"$PLUGIN_PATH/debezium-connector-postgres\""
            })
    void aWorkerRoutesEventsWithWhatWasInstalledBy(String command) throws Exception {
        pipeline.stack().connectProcess().stop();
        FileUtils.cleanDirectory(pluginPath.toFile());
        Shell.run(
                "cd smt-outbox-router/target && export PATH=\"$JAVA_BIN:$PATH\" && " + command,
                Map.of(
                        "DEBEZIUM", System.getProperty("debezium.version"),
                        "JAVA_BIN",
                                Path.of(System.getProperty("java.home"), "bin").toString(),
                        "PLUGIN_PATH", pluginPath.toString(),
                        "VERSION", TestHome.projectVersion()));
        pipeline.stack().connectProcess().start();

        List<String> shown = DocumentedBlocks.of("smt-outbox-router/README.md", "sh").stream()
                .map(ArtifactsIT::runOnWorker)
                .toList();
        TestStacks.deployConnector(pipeline);
        UUID event = new OutboxTable(pipeline.stack().postgres()).insert(OutboxRow.of("installed"));

        assertThat(shown).hasSize(2);
        assertThat(shown.get(0))
                .as("one transform, of this version")
                .containsOnlyOnce("OutboxRouter")
                .contains(TestHome.productVersion());
        assertThat(shown.get(1)).contains("dead.letter.topic");
        topics.await("outbox.event.installed", event, SOON);
    }

    private static String runOnWorker(String script) {
        try {
            return Shell.run(
                    script, Map.of("CONNECT_URL", pipeline.stack().connectUrl().toString()));
        } catch (Exception e) {
            throw new AssertionError(script, e);
        }
    }
}
