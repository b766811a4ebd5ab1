package io.outboxcdc.it.guides;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Changes the database password under Connect 4.2.2, whose validation hides why a connection failed. */
@Tag("full")
@RequiresProgram("mvn")
class PasswordRotationIT {

    private static final String PAGE = "docs/how-to/tls-and-kubernetes.md#rotate-passwords";
    private static final String PASSWORD = "new \\ pass#word=$1";

    @Test
    void theCommandsNameTheLoginAndAConnectorRestartLoadsTheNewPassword(@TempDir Path home) throws Exception {
        Releases.install(WorkerInstallation.in(home), "4.2.2", Releases.CURRENT);
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline = TestStacks.start(StackOptions.of(home));
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            Map<String, String> environment = TestStacks.environment(stack);
            OutboxTable outbox = new OutboxTable(stack.postgres());
            writePassword(stack, stack.cdcPassword());
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.put("database.user", LocalStack.CDC_USER);
            settings.putAll(ConnectorVariant.settings("{" + firstBlock(stack, "json") + "}"));
            Path file = Files.writeString(home.resolve("connector.json"), ConnectorVariant.json(settings));
            Outboxctl.run(environment, "deploy", file.toString()).expect(0);

            outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + PASSWORD + "'");

            assertThat(Outboxctl.run(environment, "doctor").expect(3).text())
                    .contains("outbox_cdc", "database.password", PAGE);
            assertThat(Outboxctl.run(environment, "restart").expect(1).text())
                    .contains("password authentication failed", "outbox_cdc")
                    .doesNotContain(stack.cdcPassword());
            UUID waiting = outbox.insert(OutboxRow.of("order"));

            writePassword(stack, PASSWORD);
            Outboxctl.run(environment, "restart").expect(0);

            topics.await("outbox.event.order", waiting, SOON);
        }
    }

    private static void writePassword(LocalStack stack, String password) throws Exception {
        Shell.run(firstBlock(stack, "sh"), Map.of("OUTBOX_DB_PASSWORD", password));
    }

    private static String firstBlock(LocalStack stack, String language) {
        return DocumentedBlocks.of(PAGE, language)
                .get(0)
                .replace(
                        "/opt/kafka/secrets",
                        stack.workFolder().resolve("connect").toString());
    }
}
