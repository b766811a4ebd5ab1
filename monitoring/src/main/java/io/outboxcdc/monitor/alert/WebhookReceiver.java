package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.state.Remedy;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Posts one JSON document for each group: {@code {"text", "group", "alerts": [{"status", "name", "severity", "labels",
 * "summary", "detail", "since", "runbook_url"}]}}. Chat services show {@code text}, so only that field is escaped.
 */
public final class WebhookReceiver implements Receiver {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpPost post;
    private final Links links;

    /** Posts to this URL. */
    public WebhookReceiver(URI url, Links links) {
        this.post = new HttpPost(url);
        this.links = links;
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

    /** Sends a message without alerts, and returns the answer. */
    public HttpAnswer test(String text) throws IOException {
        return post(JSON.createObjectNode().put("text", text).put("group", "test"), List.of());
    }

    /** Adds the alerts to a message, posts it, and returns the answer. */
    public HttpAnswer post(ObjectNode message, List<Alert> alerts) throws IOException {
        message.put("text", ChatText.escape(message.path("text").asText()));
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
            one.put("runbook_url", links.runbook(alert.rule()));
        }
        return post.json(message.toString());
    }

    /** Includes the links, because a chat service shows only this text. */
    private String text(List<Alert> alerts) {
        boolean firing = alerts.stream().anyMatch(alert -> alert.resolved().isEmpty());
        return Alert.withoutRepeats(alerts).stream()
                        .map(alert -> alert.resolved().isPresent()
                                ? alert.line()
                                : Remedy.paragraphs(alert.line() + "\nWhat to do: " + links.runbook(alert.runbook())))
                        .collect(Collectors.joining("\n"))
                + (firing ? "\nDetails: " + links.page() : "");
    }

    public Links links() {
        return links;
    }
}
