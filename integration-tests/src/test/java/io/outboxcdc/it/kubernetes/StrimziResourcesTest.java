package io.outboxcdc.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;

/** Validates the Strimzi resources against Strimzi's schema, and compares them with the shipped configuration files. */
class StrimziResourcesTest {

    private static final Path CONFIGS = Resources.HOME.resolve("connector-configs");
    private static final Path FOLDER = CONFIGS.resolve("strimzi");
    private static final String WRITE = "strimzi.write";
    private static final YAMLMapper WRITER = YAMLMapper.builder()
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
            .enable(YAMLGenerator.Feature.LITERAL_BLOCK_STYLE)
            .build();

    /** The interceptor of Strimzi's {@code spec.tracing} would replace the writer's trace. */
    @Test
    void theConnectorIsTheShippedFileWithoutTheWorkersInterceptors() throws IOException {
        ObjectNode config = WRITER.valueToTree(ShippedConnector.read(Resources.HOME));
        ShippedConnector.variables("OUTBOX_").forEach(config::put);
        config.put("database.sslrootcert", "/mnt/database-ca/ca.crt");
        config.put("producer.override.interceptor.classes", "");
        ObjectNode resource = resource("kafka.strimzi.io/v1", "KafkaConnector", "outbox");
        resource.withObject("/metadata/labels").put("strimzi.io/cluster", "outbox");
        resource.putObject("spec")
                .put("class", config.remove("connector.class").asText())
                .set("config", config);

        check(
                FOLDER.resolve("connectors/outbox-connector.yml"),
                Resources.HOME.resolve(ShippedConnector.FILE),
                resource);
    }

    @Test
    void theExportersRulesAreThoseOfOtherWorkers() throws IOException {
        Path rules = Resources.HOME.resolve("monitoring/jmx-exporter/connect-worker.yml");
        ObjectNode resource = resource("v1", "ConfigMap", "outbox-connect-metrics");
        resource.putObject("data").put(rules.getFileName().toString(), Files.readString(rules));

        check(FOLDER.resolve("connect-metrics.yml"), rules, resource);
    }

    @Test
    void everyResourceFitsStrimzisSchema() throws IOException {
        StrimziSchema ofWorkers = StrimziSchema.of("041-Crd-kafkaconnect.yaml");
        StrimziSchema ofConnectors = StrimziSchema.of("047-Crd-kafkaconnector.yaml");
        List<JsonNode> resources = Resources.in("connector-configs/strimzi");

        assertThat(ofWorkers.problems(Resources.only(resources, "KafkaConnect")))
                .isEmpty();
        assertThat(resources)
                .filteredOn(resource -> resource.path("kind").asText().equals("KafkaConnector"))
                .hasSize(1)
                .allSatisfy(connector ->
                        assertThat(ofConnectors.problems(connector)).isEmpty());
    }

    @Test
    void theSchemaRefusesAFieldThatStrimziDoesNotKnow() throws IOException {
        JsonNode workers = Resources.only(Resources.in("connector-configs/strimzi"), "KafkaConnect");
        ((ObjectNode) workers.at("/spec/template/connectContainer/env/0")).put("valeu", "x");

        assertThat(StrimziSchema.of("041-Crd-kafkaconnect.yaml").problems(workers))
                .singleElement()
                .asString()
                .contains("valeu");
    }

    /**
     * Without what Strimzi sets itself, without files of secrets, since those come as variables, and without the quick look for
     * plugins, which finds only what has a service file: Strimzi's image has plugins of its own.
     */
    @Test
    void workersHaveTheShippedSettings() throws IOException {
        JsonNode spec = Resources.only(Resources.in("connector-configs/strimzi"), "KafkaConnect")
                .path("spec");
        Map<String, String> settings = new HashMap<>(Map.of(
                "group.id", spec.path("groupId").asText(),
                "config.storage.topic", spec.path("configStorageTopic").asText(),
                "offset.storage.topic", spec.path("offsetStorageTopic").asText(),
                "status.storage.topic", spec.path("statusStorageTopic").asText()));
        spec.path("config")
                .properties()
                .forEach(setting ->
                        settings.put(setting.getKey(), setting.getValue().asText()));

        Properties shipped = new Properties();
        try (Reader file = Files.newBufferedReader(CONFIGS.resolve("connect-worker.properties"))) {
            shipped.load(file);
        }
        shipped.keySet().removeAll(List.of("bootstrap.servers", "listeners", "plugin.path", "plugin.discovery"));
        shipped.keySet().removeIf(key -> key.toString().startsWith("config.providers.file."));
        shipped.put("config.providers", "env");
        assertThat(settings).isEqualTo(shipped);
    }

    private static ObjectNode resource(String version, String kind, String name) {
        ObjectNode resource =
                WRITER.createObjectNode().put("apiVersion", version).put("kind", kind);
        resource.putObject("metadata").put("name", name);
        return resource;
    }

    private static void check(Path file, Path source, ObjectNode resource) throws IOException {
        String expected = "# Generated from %s.%n%s"
                .formatted(Resources.HOME.relativize(source), WRITER.writeValueAsString(resource));
        if (Boolean.getBoolean(WRITE)) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, expected);
        }
        assertThat(file)
                .as(
                        "Regenerate it: mvn test -pl integration-tests -am -Dtest=StrimziResourcesTest -DargLine=-Dstrimzi.write=true"
                                + " -Dsurefire.failIfNoSpecifiedTests=false")
                .content()
                .isEqualTo(expected);
    }
}
