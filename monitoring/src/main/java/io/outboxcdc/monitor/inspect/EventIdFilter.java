package io.outboxcdc.monitor.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.service.Answer;

import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Removes event ids from a sample's texts, for a request without the token. It looks for the sample's own values, so it does not
 * depend on the sentences around them. Alerts can outlive a sample, and omit their ids themselves.
 */
public final class EventIdFilter {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** A text comes before those that it begins with. */
    private final Map<String, String> replacements = new TreeMap<>(Comparator.reverseOrder());

    EventIdFilter(HealthSample healthSample) {
        healthSample.clusters().stream()
                .flatMap(cluster -> cluster.lastKnown().values().stream())
                .flatMap(connector -> connector.reported().tasks().stream())
                .flatMap(task -> task.failure().stream())
                .filter(TaskFailure::mayNameEvent)
                .forEach(failure -> replacements.put(
                        failure.cause(),
                        failure.code().map(code -> code + ": ").orElse("") + "the details need the token"));
        healthSample.databases().stream()
                .flatMap(database -> database.lastKnown().stream())
                .flatMap(server -> server.audits().values().stream())
                .flatMap(audit -> Stream.of(audit.missing(), audit.duplicated()))
                .filter(events -> !events.ids().isEmpty())
                .forEach(events -> replacements.put(events.listed(), ""));
    }

    /** Whether the recovery service's report may have an event's id. */
    public static boolean namesEvent(String message) {
        return Diagnosis.namesEvent(message);
    }

    Answer applyTo(Answer answer) throws IOException {
        return answer.contentType().equals("application/json")
                ? new Answer(
                        answer.status(),
                        answer.contentType(),
                        filter(JSON.readTree(answer.body())).toString())
                : answer;
    }

    private JsonNode filter(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(filter(field.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, filter(array.get(i)));
            }
        }
        return node.isTextual() ? new TextNode(withoutIds(node.asText())) : node;
    }

    private String withoutIds(String text) {
        String result = text;
        for (Map.Entry<String, String> entry : replacements.entrySet()) {
            result = result.replace(entry.getKey(), entry.getValue());
        }
        return result;
    }
}
