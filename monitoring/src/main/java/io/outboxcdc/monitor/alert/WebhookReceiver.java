package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.state.Remedy;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Posts one JSON document for each group: {@code {"text", "group", "alerts": [{"status", "name", "severity", "labels",
 * "summary", "detail", "since", "runbook_url"}]}}. Chat services show {@code text}.
 */
public final class WebhookReceiver implements Receiver {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpPost post;
    private final String runbook;

    /** Posts to this URL. */
    public WebhookReceiver(URI url, String runbook) {
        this.post = new HttpPost(url);
        this.runbook = runbook;
    }

    @Override
    public String name() {
        return "webhook";
    }

    @Override
    public void send(String group, List<Alert> alerts) throws IOException {
        ObjectNode message = JSON.createObjectNode();
        message.put("text", text(alerts));
        message.put("group", group);
        post(message, alerts);
    }

    /** Sends a message without alerts, and returns the HTTP status. */
    public int test(String text) throws IOException {
        return post(JSON.createObjectNode().put("text", text).put("group", "test"), List.of());
    }

    /** Adds the alerts to a message, posts it, and returns the HTTP status. */
    public int post(ObjectNode message, List<Alert> alerts) throws IOException {
        ArrayNode list = message.putArray("alerts");
        for (Alert alert : alerts) {
            ObjectNode one = list.addObject();
            one.put("status", alert.resolved().isPresent() ? "resolved" : "firing");
            one.put("name", alert.rule().alertName());
            one.put("severity", alert.rule().severity().label());
            ObjectNode labels = one.putObject("labels");
            alert.labels().forEach(labels::put);
            one.put("summary", alert.rule().summary());
            one.put("detail", alert.text());
            one.put("since", alert.since().toString());
            one.put("runbook_url", page(alert.rule()));
        }
        return post.json(message.toString());
    }

    /** Includes the runbook link, because a chat service shows only this text. */
    private String text(List<Alert> alerts) {
        return Alert.withoutRepeats(alerts).stream()
                .map(alert -> alert.resolved().isPresent()
                        ? alert.line()
                        : Remedy.paragraphs(alert.line() + "\nWhat to do: " + page(alert.rule())))
                .collect(Collectors.joining("\n"));
    }

    /** The link to the rule's section in the runbook. */
    public String page(AlertRule rule) {
        return runbook + "#" + rule.anchor();
    }
}
