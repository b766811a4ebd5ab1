package io.outboxcdc.monitor.incident;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.delivery.Destination;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Feeds chosen alerts through the incidents to a receiver. Each of the pipelines "a" and "b" has a slot and a connector of its name, and "etl" is another slot. */
final class Timeline implements Destination<Notification> {

    private static final ObjectMapper JSON = new ObjectMapper().registerModules(new Jdk8Module(), new JavaTimeModule());

    final List<Notification> received = new ArrayList<>();
    final Map<String, Alert> firing = new LinkedHashMap<>();
    List<Incident> incidents = List.of();
    SlotDependencies.Flow flow = SlotDependencies.Flow.FLOWING;
    final Set<String> permanentFailures = new HashSet<>();
    final Set<String> fillingDisk = new HashSet<>();
    Optional<Forecast.Event> forecast = Optional.empty();
    boolean kafkaDown;
    boolean refusing;

    Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private NotificationQueue<Notification> queue = new NotificationQueue<>(this, () -> now);

    record Saved(List<Incident> incidents, NotificationQueue.Saved<Notification> queue) {}

    /** Waits, then takes a sample in which these alerts have begun. */
    Timeline fire(int seconds, String pipeline, AlertRule... rules) {
        pass(seconds);
        Stream.of(rules).map(rule -> alert(rule, pipeline)).forEach(alert -> firing.putIfAbsent(alert.key(), alert));
        return pass(1);
    }

    Timeline end(int seconds, String pipeline, AlertRule... rules) {
        pass(seconds);
        Stream.of(rules).forEach(rule -> firing.remove(alert(rule, pipeline).key()));
        return pass(1);
    }

    /** Takes a sample in which the pipeline's task has failed for this reason. */
    Timeline fail(String pipeline, String reason) {
        Alert first = alert(AlertRule.TASK_FAILED, pipeline);
        Instant since = firing.getOrDefault(first.key(), first).since();
        firing.put(first.key(), new Alert(first.rule(), first.labels(), reason, reason, since, Optional.empty()));
        return pass(1);
    }

    /** Takes a sample every half minute. */
    Timeline watch(int minutes) {
        IntStream.range(0, 2 * minutes).forEach(sample -> pass(30));
        return this;
    }

    Timeline repairAll() {
        permanentFailures.clear();
        firing.clear();
        flow = SlotDependencies.Flow.FLOWING;
        kafkaDown = false;
        refusing = false;
        return pass(60);
    }

    Timeline pass(int seconds) {
        now = now.plusSeconds(seconds);
        SlotDependencies.Slot other = new SlotDependencies.Slot(
                ExpectedSlot.discovered("main", "etl"),
                flow,
                SlotDependencies.Safety.IN_SLOT,
                Optional.empty(),
                false,
                Optional.empty(),
                false);
        incidents = Incidents.after(
                incidents,
                List.copyOf(firing.values()),
                new SlotDependencies(List.of(slot("a"), slot("b"), other), Set.of(), Map.of()),
                now);
        queue.take(incidents.stream().map(Incident::latest).toList());
        boolean more = true;
        while (more) {
            more = queue.sendNext();
        }
        return this;
    }

    void restart() throws IOException {
        Saved saved = JSON.readValue(JSON.writeValueAsBytes(new Saved(incidents, queue.save())), Saved.class);
        incidents = saved.incidents();
        queue = new NotificationQueue<>(this, () -> now);
        queue.restore(saved.queue());
    }

    /** The urgency of each notification, and the rule that caused it. */
    List<String> told() {
        return received.stream()
                .map(each -> each.message().split(" ", 2)[0] + (each.resolved().isPresent() ? "" : " " + each.rule()))
                .toList();
    }

    /** The urgency and the subject of each notification. */
    List<String> subjects() {
        return received.stream().map(each -> each.message().split(":", 2)[0]).toList();
    }

    Notification last() {
        return received.get(received.size() - 1);
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public void send(String group, List<Notification> notifications) throws IOException {
        if (refusing) {
            throw new IOException("HTTP 404");
        }
        received.addAll(notifications);
    }

    private Alert alert(AlertRule rule, String pipeline) {
        Map<String, String> labels = new LinkedHashMap<>();
        rule.condition()
                .of()
                .labels()
                .forEach(name -> labels.put(name, name.matches("database|cluster") ? "main" : pipeline));
        return new Alert(rule, labels, "", "", now, Optional.empty());
    }

    private SlotDependencies.Slot slot(String name) {
        ExpectedSlot slot = new ExpectedSlot(
                "main",
                name,
                name,
                "public.outbox",
                Optional.of(new ExpectedSlot.ConnectorRef("main", name)),
                false,
                Optional.empty(),
                Set.of());
        return new SlotDependencies.Slot(
                slot,
                flow,
                SlotDependencies.Safety.IN_SLOT,
                Optional.of(new Scope(Scope.Type.CLUSTER, "main")).filter(any -> kafkaDown),
                permanentFailures.contains(name),
                forecast,
                fillingDisk.contains(name));
    }
}
