package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.outboxcdc.it.fixture.ConnectorVariant;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An entry of {@code pipelines.yml}.
 *
 * <ul>
 *   <li>Setup: {@code init} options, settings of the {@code scripts}, more {@code sql}, connector {@code settings}, and a transform
 *       {@code after} the router with its predicate {@code when}.
 *   <li>Use: the {@code table} or statement to {@code write} with, {@code flags} for the commands that read topics, and whether to {@code probe}.
 *   <li>Expectations: the topics of {@code events} and {@code letters}, the finding for which deployment is first {@code refused},
 *       what doctor {@code warns} of, {@code tolerated} warnings, the status of a {@code dropped} event, and unusual results while {@code healthy} or {@code faulty}.
 * </ul>
 */
record PipelineCase(JsonNode fields) {

    private static final Map<String, String> HEALTHY =
            Map.of("status", "healthy", "doctor", "ok", "verify", "clean", "find", "delivered", "deadletters", "clean");
    private static final Map<String, String> FAULTY = Map.of(
            "status",
            "degraded",
            "doctor",
            "ok",
            "verify",
            "not-clean",
            "find",
            "dead-lettered",
            "deadletters",
            "unresolved");

    static List<PipelineCase> group(String group) throws IOException {
        try (InputStream file = PipelineCase.class.getResourceAsStream("/pipelines.yml")) {
            return new YAMLMapper()
                    .readTree(file)
                    .required(group)
                    .valueStream()
                    .map(PipelineCase::new)
                    .toList();
        }
    }

    String name() {
        return fields.required("name").asText();
    }

    String text(String field, String byDefault) {
        return expand(fields.path(field).asText(byDefault));
    }

    List<String> list(String field) {
        return fields.path(field).valueStream().map(JsonNode::asText).toList();
    }

    Map<String, String> map(String field) {
        Map<String, String> values = new HashMap<>();
        fields.path(field).forEachEntry((key, value) -> values.put(key, expand(value.asText(""))));
        return values;
    }

    /** A regular expression for a command's result. */
    String expected(String phase, String command) {
        return fields.path(phase).path(command).asText((phase.equals("healthy") ? HEALTHY : FAULTY).get(command));
    }

    void configure(ObjectNode config) {
        map("after")
                .forEach(
                        (key, value) -> config.put("transforms", "outbox,after").put("transforms.after." + key, value));
        map("when")
                .forEach((key, value) -> config.put("predicates", "when")
                        .put("transforms.after.predicate", "when")
                        .put("predicates.when." + key, value));
        map("settings")
                .forEach((key, value) ->
                        config.put(key.replaceFirst("^\\.", ConnectorVariant.ROUTER), value.isEmpty() ? null : value));
    }

    String write(UUID id, String type, String keySql) {
        String statement = text(
                "write",
                "INSERT INTO " + text("table", "outbox")
                        + " (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', '%s', %s, 'Placed', '{\"n\": 1}')");
        if (statement.equals("message")) {
            statement =
                    "SELECT pg_logical_emit_message(true, 'outbox', json_build_object('id', '%s', 'aggregate_type', '%s',"
                            + " 'aggregate_id', %s, 'event_type', 'Placed', 'payload', '{}'::json)::text)";
        }
        return statement.formatted(id, type, keySql);
    }

    private String expand(String value) {
        return value.replace("@", name()).replace("~", "org.apache.kafka.connect.transforms.");
    }
}
