package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.state.Steps;

import java.io.IOException;
import java.net.URI;
import java.util.List;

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
        // A chat service shows only the text, so that includes the links.
        List<String> items =
                Alert.withoutRepeats(alerts).stream().map(this::text).toList();
        boolean firing = alerts.stream().anyMatch(alert -> alert.resolved().isEmpty());
        post(
                items,
                firing ? "\nDetails: " + links.page() : "",
                JSON.createObjectNode().put("group", group),
                alerts);
    }

    /** Sends a message without alerts, and returns the answer. */
    public HttpAnswer test(String text) throws IOException {
        return post(List.of(text), "", JSON.createObjectNode().put("group", "test"), List.of());
    }

    /** Adds the text and the alerts to a message, posts it, and returns the answer. */
    public HttpAnswer post(List<String> items, String footer, ObjectNode message, List<Alert> alerts)
            throws IOException {
        message.put("text", ChatMessage.of(items, footer));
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

    private String text(Alert alert) {
        return alert.resolved().isPresent()
                ? alert.line()
                : Steps.paragraphs(alert.line() + "\nWhat to do: " + links.runbookInChat(alert.runbook()));
    }

    public Links links() {
        return links;
    }
}
