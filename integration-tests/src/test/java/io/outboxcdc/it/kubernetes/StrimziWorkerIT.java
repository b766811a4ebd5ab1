package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.StandInOperator;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;

/** Delivers events on a worker with the settings and plugin layout of the Strimzi resources, without Kubernetes. */
@Tag("full")
class StrimziWorkerIT {

    @Test
    void eventsArriveWithStrimzisSettingsAndPluginLayout(@TempDir Path plugins) throws Exception {
        List<JsonNode> resources = Resources.of(TestHome.path().resolve("connector-configs/strimzi/kafka-connect.yml"));
        Map<String, String> settings = new HashMap<>();
        Resources.only(resources, "KafkaConnect")
                .at("/spec/config")
                .properties()
                .forEach(setting ->
                        settings.put(setting.getKey(), setting.getValue().asText()));
        // With spec.build, Strimzi unpacks each artifact into a folder of its own, beneath the plugin's.
        Path artifact = Files.createDirectories(plugins.resolve("outbox/0a1b2c3d"));
        String connector = "debezium-connector-postgres";
        Files.createSymbolicLink(
                artifact.resolve(connector),
                TestHome.path()
                        .resolve("demo/local-stack/target/runtime/plugins")
                        .resolve(connector));
        settings.put("plugin.path", plugins.toString());

        try (OutboxPipeline pipeline =
                        TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(settings));
                Topics topics = new Topics(pipeline.stack())) {
            JsonNode resource = Resources.only(
                    Resources.of(TestHome.path().resolve("connector-configs/strimzi/connectors/outbox-connector.yml")),
                    "KafkaConnector");
            // The stack's server has no TLS.
            resource.withObject("/spec/config").put("database.sslmode", "disable");
            new StandInOperator(pipeline.stack().connect(), resource).deploy();

            UUID id = new OutboxTable(pipeline.stack().postgres()).insert(OutboxRow.of("shipment"));

            topics.await("outbox.event.shipment", id, SOON);
        }
    }
}
