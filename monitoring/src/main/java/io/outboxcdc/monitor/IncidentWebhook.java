package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.monitor.alert.WebhookReceiver;
import io.outboxcdc.monitor.delivery.Destination;
import io.outboxcdc.monitor.incident.Notification;

import java.io.IOException;
import java.util.List;

/** Posts each notification of an incident in the webhook's usual format, with the further field {@code incident}. */
record IncidentWebhook(WebhookReceiver webhook) implements Destination<Notification> {

    @Override
    public String name() {
        return webhook.name();
    }

    @Override
    public void send(String group, List<Notification> notifications) throws IOException {
        for (Notification notification : notifications) {
            String links = "\nDetails: " + webhook.links().page() + "\nRunbook: "
                    + webhook.links().runbookInChat(notification.rule());
            webhook.post(
                    List.of(notification.message()),
                    notification.resolved().isPresent() ? "" : links,
                    message(notification),
                    notification.alerts());
        }
    }

    private ObjectNode message(Notification notification) {
        boolean resolved = notification.resolved().isPresent();
        ObjectNode message = JsonNodeFactory.instance.objectNode();
        message.put("group", notification.subject().name().split("/", 2)[0]);
        message.putObject("incident")
                .put("id", notification.incident())
                .put("sequence", notification.sequence())
                .put("status", resolved ? "resolved" : "firing")
                .put("severity", notification.severity().label())
                .put("page", notification.pages())
                .put("subject", notification.subject().toString())
                .put("since", notification.since().toString())
                .put("time", notification.time().toString());
        return message;
    }
}
