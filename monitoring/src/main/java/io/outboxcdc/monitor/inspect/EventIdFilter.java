package io.outboxcdc.monitor.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.service.Answer;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** Removes event ids from the status, for a request without the token. Counts and error codes stay. */
final class EventIdFilter {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The list in a text of the audit. The match is greedy, because an id can contain any character. */
    private static final Pattern AUDITED_IDS = Pattern.compile("(?s)(\\d (?:duplicated )?events?) \\(.*\\)");

    private static final Pattern NAMES_EVENT = Pattern.compile("(?i)\\b(event|row|id)\\b");

    private final List<String> failures;

    EventIdFilter(HealthSample healthSample) {
        failures = healthSample.clusters().stream()
                .flatMap(cluster -> cluster.lastKnown().values().stream())
                .flatMap(connector -> connector.tasks().stream())
                .flatMap(task -> task.failure().stream())
                .map(TaskFailure::cause)
                .filter(NAMES_EVENT.asPredicate())
                .toList();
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
        for (String failure : failures) {
            result = result.replace(
                    failure, TaskCode.of(failure).map(code -> code + ": ").orElse("") + "the details need the token");
        }
        return AUDITED_IDS.matcher(result).replaceAll("$1");
    }
}
