package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserException;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads Strimzi's {@code KafkaConnector} resources, or plain settings, from YAML. Errors quote no value. */
final class ConnectorYaml {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ConnectorYaml() {}

    static List<JsonNode> documents(String text) {
        try {
            return StreamSupport.stream(yaml().loadAll(text).spliterator(), false)
                    .filter(Map.class::isInstance)
                    .<JsonNode>map(JSON::valueToTree)
                    .toList();
        } catch (DuplicateKeyException e) {
            throw invalid(e.getProblemMark(), e.getProblem() + "; keep one");
        } catch (MarkedYAMLException e) {
            // SnakeYAML's other messages can quote a password, such as one that begins with * or !.
            throw invalid(
                    e.getProblemMark(),
                    "use plain spaces instead of tabs or non-breaking ones, and put templates and values with special characters in single quotes");
        } catch (YAMLException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    "the YAML is too large, is nested too deeply, or has a control character, a wrong tag or escape, or an alias of a list or mapping");
        }
    }

    /** The connectors of a manifest in the form of Connect's REST API. Other resources are skipped. */
    static Stream<JsonNode> connectors(JsonNode resource) {
        if (!resource.path("kind").asText().equals("KafkaConnector")) {
            return resource.path("items").valueStream().flatMap(ConnectorYaml::connectors);
        }
        JsonNode spec = resource.path("spec");
        if (!(spec.path("config") instanceof ObjectNode config)
                || !spec.hasNonNull("class")
                || !resource.path("metadata").hasNonNull("name")) {
            throw new IllegalArgumentException(
                    "a KafkaConnector needs metadata.name, spec.class and spec.config; check the indentation");
        }
        config.set("connector.class", spec.get("class"));
        config.set("tasks.max", spec.get("tasksMax"));
        config.set("connector.plugin.version", spec.get("version"));
        return Stream.of(config.set("name", resource.path("metadata").get("name")));
    }

    private static Yaml yaml() {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        // Such an alias can contain itself, or expand exponentially.
        options.setMaxAliasesForCollections(0);
        options.setWrappedToRootException(true);
        DumperOptions unused = new DumperOptions();
        return new Yaml(new TextKeys(options), new Representer(unused), unused, options, new TextOrNull());
    }

    private static IllegalArgumentException invalid(Mark at, String mistake) {
        return new IllegalArgumentException(
                "invalid YAML at line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1) + ": " + mistake);
    }

    /** Settings are text, so 1.10 must not become 1.1, nor {@code no} become {@code false}. */
    private static final class TextOrNull extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }

    /** Refuses an unrendered template such as {@code {{ name }}}, which YAML reads as a mapping whose key is a mapping. */
    private static final class TextKeys extends SafeConstructor {
        TextKeys(LoaderOptions options) {
            super(options);
        }

        @Override
        protected void constructMapping2ndStep(MappingNode node, Map<Object, Object> mapping) {
            for (NodeTuple entry : node.getValue()) {
                if (!entry.getKeyNode().getTag().equals(Tag.STR)) {
                    throw new ParserException(
                            null, null, "a key is not text", entry.getKeyNode().getStartMark());
                }
            }
            super.constructMapping2ndStep(node, mapping);
        }
    }
}
