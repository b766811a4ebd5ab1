package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
class FirstDeploymentIT {

    @Test
    void deployConfirmsDeliveryBeforeADefaultWorkerWouldStoreAnOffset(@TempDir Path folder) throws Exception {
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(TestHome.options())) {
            MinimalConnectorIT.restartWithDefaults(
                    pipeline.stack(),
                    Map.of(
                            "plugin.discovery",
                            "service_load",
                            "config.providers",
                            "env",
                            "config.providers.env.class",
                            EnvVarConfigProvider.class.getName()));
            Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
            settings.keySet()
                    .removeIf(key -> key.matches("exactly\\.once.*|transaction\\..*|.*transaction\\.timeout.*"));
            Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
            Instant start = Instant.now();

            Outboxctl deploy = Outboxctl.startWith(TestStacks.environment(pipeline.stack()), "deploy", file.toString());

            assertThat(deploy.expect(0, Duration.ofSeconds(59)).text()).contains("delivers");
            System.out.println("deploy took " + Duration.between(start, Instant.now()));

            assertOffsetsAreStillStoredAfterConnectsFirstCommit(pipeline);
        }
    }

    /** Counts offsets, since an unchanged connector is confirmed by the next one. Connect alone stores one a minute. */
    private static void assertOffsetsAreStillStoredAfterConnectsFirstCommit(OutboxPipeline pipeline) {
        ConnectClient connect =
                new ConnectClient(pipeline.stack().connectUrl(), Optional.empty(), Optional.empty(), TestStacks.SOON);
        Set<String> offsets = new HashSet<>();
        await().pollDelay(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(110))
                .until(() -> offsets.add(connect.offsets("outbox").toString()) && offsets.size() > 3);
    }
}
