package io.outboxcdc.monitor;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertDispatcher;
import io.outboxcdc.monitor.alert.AlertmanagerReceiver;
import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.alert.LogReceiver;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.alert.Receiver;
import io.outboxcdc.monitor.alert.WebhookReceiver;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.delivery.Deliverable;
import io.outboxcdc.monitor.delivery.Destination;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Notification;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Passes each sample's alerts or incidents to the receivers, and reports the receivers that refuse them. */
final class Notifier implements AutoCloseable {

    private final List<AlertDispatcher<Alert>> ofAlerts = new ArrayList<>();
    private final List<AlertDispatcher<Alert>> ofLeads = new ArrayList<>();
    private final List<AlertDispatcher<Notification>> ofIncidents = new ArrayList<>();
    private final Clock clock;
    private final Runnable afterSend;

    Notifier(Configuration.Alerts settings, List<Receiver> more, Links links, Clock clock, Runnable afterSend) {
        this.clock = clock;
        this.afterSend = afterSend;
        more.forEach(receiver -> add(ofAlerts, receiver));
        add(ofAlerts, new LogReceiver());
        settings.webhook().map(url -> new WebhookReceiver(url, links)).ifPresent(webhook -> {
            if (settings.incidents()) {
                add(ofIncidents, new IncidentWebhook(webhook));
            } else {
                add(ofAlerts, webhook);
            }
        });
        settings.alertmanager()
                .ifPresent(url ->
                        add(settings.incidents() ? ofLeads : ofAlerts, new AlertmanagerReceiver(url, links, clock)));
    }

    void take(List<Alert> alerts, List<Incident> incidents) {
        ofAlerts.forEach(dispatcher -> dispatcher.take(alerts));
        ofLeads.forEach(dispatcher -> dispatcher.take(incidents.stream()
                .flatMap(incident -> incident.leadsWithRunbook().stream())
                .toList()));
        ofIncidents.forEach(dispatcher ->
                dispatcher.take(incidents.stream().map(Incident::latest).toList()));
    }

    List<Measurement> measure() {
        return all().map(AlertDispatcher::queue)
                .map(queue -> new Measurement(
                        Metric.RECEIVER_UP,
                        List.of(queue.name()),
                        queue.failure().isEmpty() ? 1 : 0))
                .toList();
    }

    List<String> notices() {
        return all().map(AlertDispatcher::queue)
                .flatMap(queue -> queue.failure().stream()
                        .map(why -> "Alerts do not reach the " + queue.name() + ": " + why + ". Check alert."
                                + queue.name() + ".url, and that the service takes this format."))
                .toList();
    }

    Map<String, NotificationQueue.Saved<Alert>> saveAlerts() {
        return save(Stream.concat(ofAlerts.stream(), ofLeads.stream()));
    }

    Map<String, NotificationQueue.Saved<Notification>> saveNotifications() {
        return save(ofIncidents.stream());
    }

    void restore(StateFile.State state) {
        restore(ofAlerts, state.receivers());
        restore(ofLeads, state.receivers());
        state.incidents().ifPresent(saved -> restore(ofIncidents, saved.receivers()));
    }

    private static <T extends Deliverable<T>> void restore(
            List<AlertDispatcher<T>> dispatchers, Map<String, NotificationQueue.Saved<T>> saved) {
        for (AlertDispatcher<T> dispatcher : dispatchers) {
            dispatcher.queue().restore(saved.getOrDefault(dispatcher.queue().name(), NotificationQueue.Saved.none()));
        }
    }

    @Override
    public void close() {
        all().forEach(AlertDispatcher::close);
    }

    private <T extends Deliverable<T>> void add(List<AlertDispatcher<T>> dispatchers, Destination<T> receiver) {
        dispatchers.add(new AlertDispatcher<>(new NotificationQueue<>(receiver, clock), afterSend));
    }

    private Stream<AlertDispatcher<?>> all() {
        return Stream.of(ofAlerts, ofLeads, ofIncidents).flatMap(List::stream);
    }

    private static <T extends Deliverable<T>> Map<String, NotificationQueue.Saved<T>> save(
            Stream<AlertDispatcher<T>> dispatchers) {
        return dispatchers
                .map(AlertDispatcher::queue)
                .collect(Collectors.toMap(NotificationQueue::name, NotificationQueue::save, (first, last) -> last));
    }
}
