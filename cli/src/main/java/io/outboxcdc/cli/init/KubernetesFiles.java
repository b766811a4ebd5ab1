package io.outboxcdc.cli.init;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.internal.task.ShellCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The shipped manifests, with one pipeline's names and addresses. They are edited as text, which keeps their comments. */
record KubernetesFiles(PipelineFiles pipeline, Addresses addresses, Path home, PluginArchive plugin) {

    private static final List<String> TEMPLATES = List.of(
            "connector-configs/strimzi/kafka-connect.yml",
            "connector-configs/strimzi/connect-metrics.yml",
            "monitoring/kubernetes/slot-monitor.yml");
    private static final ObjectMapper YAML =
            YAMLMapper.builder().disable(YAMLGenerator.Feature.SPLIT_LINES).build();

    /** The start of a resource's name, or of a reference to one. */
    private static final Pattern RESOURCE_NAME = Pattern.compile("(?m)(?<=: |http://)(?=outbox$|outbox-|slot-monitor)");

    private static final Pattern QUOTED_VALUE = Pattern.compile("(?<=: \")[^\"\n]*(?=\")");
    private static final Pattern MONITOR_PROPERTIES = Pattern.compile("(?<=monitor\\.properties: \\|\n)( {4}.*\n)+");

    record Addresses(String registry, String brokers, String host, String port, String database) {
        static final Addresses SHIPPED =
                new Addresses("registry.example.com", "my-cluster-kafka-bootstrap:9092", "postgres", "5432", "shop");

        String jdbcUrl() {
            return "jdbc:postgresql://" + host + ":" + port + "/" + database;
        }
    }

    /** The manifests by relative path. They embed the connector and monitor configurations of {@code files}. */
    Map<String, String> render(Map<String, String> files) throws IOException {
        String monitor = "http.address=0.0.0.0\n"
                + Objects.requireNonNull(files.get(PipelineFiles.MONITOR))
                        .replaceFirst("(?m)^state\\.file=.*", "state.file=/var/lib/slot-monitor/slot-monitor.state");
        Map<String, String> manifests = new LinkedHashMap<>();
        for (String template : TEMPLATES) {
            String text = withAddresses(
                    withNames(Files.readString(home.resolve(template)).replace("\r\n", "\n")));
            if (!pipeline.atLeastOnce()) {
                text = text.replace("exactly.once.source.support: disabled", "exactly.once.source.support: enabled");
            }
            manifests.put(
                    "kubernetes/" + Path.of(template).getFileName(),
                    MONITOR_PROPERTIES
                            .matcher(text)
                            .replaceFirst(Matcher.quoteReplacement(monitor.replaceAll("(?m)^(?=.)", "    "))));
        }
        StringBuilder connectors = new StringBuilder();
        for (Map.Entry<String, String> file : files.entrySet()) {
            if (file.getKey().matches("connector.*\\.json")) {
                connectors.append(connector(ConnectorFile.parse(file.getValue())));
            }
        }
        // Connectors go into a subfolder, which "kubectl apply -f kubernetes/" skips, so that they can first be checked
        // on the running workers.
        manifests.put("kubernetes/connectors/connector.yml", connectors.toString());
        return manifests;
    }

    String nextSteps(Path folder) {
        return """
                Wrote the pipeline's files to %s, with the manifests in kubernetes/.

                Build and push the images, after exporting STRIMZI_IMAGE as a Kafka image of your operator's release:
                  docker build --push -t %s -f %s \\
                    --build-arg STRIMZI_IMAGE --build-arg ARCHIVE=%s \\
                    --build-arg SHA512SUM=%s %s
                In the built source checkout:
                  docker build --push -t %s -f monitoring/Dockerfile .
                Then follow docs/how-to/tls-and-kubernetes.md#run-on-kubernetes.""".formatted(
                        folder,
                        connectImage(),
                        ShellCommand.quoted(home + "/connector-configs/strimzi/Dockerfile"),
                        plugin.fileName(),
                        plugin.sha512sum(),
                        ShellCommand.quoted(plugin.folder().toString()),
                        monitorImage());
    }

    private String connector(ConnectorFile connector) throws IOException {
        ObjectNode config = YAML.valueToTree(connector.settings());
        config.remove("name");
        // The interceptor of Strimzi's spec.tracing would replace the writer's trace.
        config.put("producer.override.interceptor.classes", "");
        ObjectNode resource =
                YAML.createObjectNode().put("apiVersion", "kafka.strimzi.io/v1").put("kind", "KafkaConnector");
        resource.putObject("metadata")
                .put("name", connector.name().orElseThrow())
                .putObject("labels")
                .put("strimzi.io/cluster", resourcePrefix() + "outbox");
        resource.putObject("spec")
                .put("class", config.remove("connector.class").asText())
                .set("config", config);
        return YAML.writeValueAsString(resource);
    }

    private String withNames(String template) {
        return RESOURCE_NAME
                .matcher(template)
                .replaceAll(resourcePrefix())
                .replace("name: OUTBOX_", "name: " + pipeline.variablePrefix())
                .replaceFirst("^# Made from .*\n", "");
    }

    /** Replaces in one pass, so that a database named postgres is not taken for the shipped host. */
    private String withAddresses(String template) {
        Addresses shipped = Addresses.SHIPPED;
        Map<String, String> values = Map.of(
                shipped.registry() + "/outbox-connect:" + plugin.version(),
                connectImage(),
                shipped.registry() + "/outbox-monitor:" + plugin.version(),
                monitorImage(),
                shipped.brokers(),
                addresses.brokers(),
                shipped.host(),
                addresses.host(),
                shipped.port(),
                addresses.port(),
                shipped.database(),
                addresses.database(),
                shipped.jdbcUrl(),
                addresses.jdbcUrl());
        return QUOTED_VALUE
                .matcher(template)
                .replaceAll(value -> Matcher.quoteReplacement(values.getOrDefault(value.group(), value.group())));
    }

    private String resourcePrefix() {
        String name = pipeline.names().name();
        return name.equals(PipelineNames.STANDARD.name()) ? "" : name + "-";
    }

    private String connectImage() {
        return addresses.registry() + "/outbox-connect:" + plugin.imageTag();
    }

    private String monitorImage() {
        return addresses.registry() + "/outbox-monitor:" + plugin.version();
    }
}
