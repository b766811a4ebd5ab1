package io.outboxcdc.it.documentation;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares the README and the switch guide with the shipped connector file. */
class ConnectorPagesTest {

    private static final Path HOME = Path.of("..");

    @Test
    void thereIsOneShortFile() throws IOException {
        assertThat(HOME.resolve("connector-configs").toFile().list((folder, name) -> name.endsWith(".json")))
                .containsExactly("outbox-connector.json");
        // Its name is the fourteenth setting.
        assertThat(ConnectorVariant.theFile()).hasSizeLessThanOrEqualTo(13);
    }

    @Test
    void theSwitchGuideNamesEveryShippedRouterOption() throws IOException {
        String page = Files.readString(HOME.resolve("docs/how-to/switch-from-the-stock-router.md"));

        assertThat(page).contains("\"transforms.outbox.type\": \"io.outboxcdc.router.OutboxRouter\"");
        ConnectorVariant.theFile().keySet().stream()
                .filter(name -> name.startsWith(ROUTER) && !name.endsWith(".type"))
                .forEach(name -> assertThat(page).contains("`" + name.substring(ROUTER.length()) + "`"));
    }

    @Test
    void theReadmeInstallsWithEightCommandsAndHasAtMost900Words() throws IOException {
        String readme = Files.readString(HOME.resolve("README.md"));

        assertThat(DocumentedBlocks.in(readme.substring(readme.indexOf("## Install the plugin")), "sh"))
                .flatMap(block -> block.replace("\\\n", "").lines().toList())
                .as("without curl, which is the alternative to deploy")
                .filteredOn(command -> !command.toString().startsWith("curl "))
                .hasSizeLessThanOrEqualTo(8);
        assertThat(readme.split("\\s+")).hasSizeLessThanOrEqualTo(900);
    }

    @Test
    void theExactlyOncePageHasTheLinesThatTheProgramsAdd() throws IOException {
        String lines = DocumentedBlocks.of("docs/how-to/install.md#enable-exactly-once", "json")
                .get(0);

        assertThat(ConnectorVariant.settings("{" + lines.strip().replaceFirst(",$", "}")))
                .isEqualTo(ShippedConnector.EXACTLY_ONCE);
    }
}
