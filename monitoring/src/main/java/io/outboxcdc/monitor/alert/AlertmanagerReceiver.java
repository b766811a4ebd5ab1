package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.alert.Severity;

import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Sends alerts to Alertmanager's API v2. They are resent periodically, because Alertmanager resolves an alert that is not refreshed. */
public final class AlertmanagerReceiver implements Receiver {

    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * How long Alertmanager is told to keep firing an alert that resolved before it was first sent. This exceeds the group wait,
     * because an alert that resolves within that wait causes no notification.
     */
    private static final Duration TOLD_WITHIN = Duration.ofMinutes(2);

    private final HttpPost post;
    private final Links links;
    private final Clock clock;

    /** Sends to the Alertmanager at this base URL. */
    public AlertmanagerReceiver(URI url, Links links, Clock clock) {
        this.clock = clock;
        this.post = new HttpPost(URI.create(url.toString().replaceAll("/+$", "") + "/api/v2/alerts"));
        this.links = links;
    }

    @Override
    public String name() {
        return "alertmanager";
    }

    @Override
    public boolean wantsRepeats() {
        return true;
    }

    @Override
    public void send(String group, List<Alert> alerts) throws IOException {
        Map<String, List<Alert>> byKey =
                alerts.stream().collect(Collectors.groupingBy(Alert::key, LinkedHashMap::new, Collectors.toList()));
        ArrayNode list = JSON.createArrayNode();
        for (List<Alert> news : byKey.values()) {
            Alert alert = news.getLast();
            boolean isLate = news.size() > 1;
            ObjectNode one = list.addObject();
            ObjectNode labels = one.putObject("labels");
            labels.put("alertname", alert.rule().alertName());
            labels.put("severity", alert.rule().severity().label());
            alert.labels().forEach(labels::put);
            ObjectNode annotations = one.putObject("annotations");
            annotations.put(
                    "summary", (alert.labels().containsKey("incident") ? alert.runbook() : alert.rule()).summary());
            annotations.put("description", news.stream().map(Alert::text).collect(Collectors.joining(" ")));
            annotations.put("runbook_url", links.runbook(alert.runbook()));
            if (links.page().startsWith("http")) {
                one.put("generatorURL", links.page());
            }
            one.put("startsAt", alert.since().toString());
            alert.resolved()
                    .map(end -> isLate ? clock.instant().plus(TOLD_WITHIN) : end)
                    .ifPresent(end -> one.put("endsAt", end.toString()));
        }
        post.json(list.toString());
    }

    /** Sends a warning that resolves by itself, and returns the answer. */
    public HttpAnswer test(String text) throws IOException {
        ArrayNode list = JSON.createArrayNode();
        ObjectNode alert = list.addObject();
        alert.putObject("labels").put("alertname", "OutboxTestNotification").put("severity", Severity.WARNING.label());
        alert.putObject("annotations").put("summary", text);
        alert.put("startsAt", clock.instant().toString());
        alert.put("endsAt", clock.instant().plus(TOLD_WITHIN).toString());
        return post.json(list.toString());
    }
}
