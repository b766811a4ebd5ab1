package io.outboxcdc.health.metric;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.UnresolvedCounts;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The metrics of dead letters and inbox messages that wait for an operator. */
public final class UnresolvedWatch implements AutoCloseable {

    private final Map<String, UnresolvedCounts> byDatabase = new HashMap<>();

    public UnresolvedWatch(List<DatabaseTarget> databases, List<ConnectTarget> clusters) {
        databases.forEach(database ->
                byDatabase.put(database.name(), new UnresolvedCounts(database, slot -> kafka(slot, clusters))));
    }

    private static Map<String, String> kafka(ExpectedSlot slot, List<ConnectTarget> clusters) {
        return ConnectTarget.of(slot, clusters).map(ConnectTarget::kafka).orElse(Map.of());
    }

    public Map<String, Backlog> backlogs() {
        Map<String, Backlog> all = new HashMap<>();
        byDatabase.values().forEach(counts -> all.putAll(counts.backlogs()));
        return all;
    }

    /** The inboxes that have parked messages, by database. */
    public Map<String, List<TableName>> parkedInboxes() {
        Map<String, List<TableName>> all = new HashMap<>();
        byDatabase.forEach((name, counts) -> all.put(name, counts.parkedInboxes()));
        return all;
    }

    /** Returns the latest counts, and starts to read the next ones. */
    public List<Measurement> measure(HealthSample healthSample) {
        List<Measurement> all = new ArrayList<>();
        for (HealthSample.DatabaseStatus database : healthSample.databases()) {
            String name = database.name();
            UnresolvedCounts counts = Objects.requireNonNull(byDatabase.get(name));
            counts.watch(healthSample.slotsOf(name).stream()
                    .map(SlotStatus::expected)
                    .filter(ExpectedSlot::servesOutbox)
                    .toList());
            database.reading().value().ifPresent(counts::refresh);
            counts.parked()
                    .ifPresent(parked ->
                            all.add(new Measurement(Metric.INBOX_PARKED_MESSAGES, List.of(name), (double) parked)));
            counts.inboxWait()
                    .ifPresent(wait -> all.add(
                            new Measurement(Metric.INBOX_WAIT_SECONDS, List.of(name), (double) wait.toSeconds())));
            counts.held().forEach((slot, held) -> {
                all.add(new Measurement(Metric.HELD_AGGREGATES, List.of(name, slot), (double) held.aggregates()));
                all.add(new Measurement(Metric.HELD_EVENTS, List.of(name, slot), (double) held.events()));
            });
            counts.letters().forEach((slot, reasons) -> {
                all.add(new Measurement(
                        Metric.DEAD_LETTERS_UNRESOLVED,
                        List.of(name, slot),
                        reasons.values().stream().mapToDouble(Long::doubleValue).sum()));
                reasons.forEach((reason, count) -> all.add(new Measurement(
                        Metric.DEAD_LETTERS_UNRESOLVED_BY_REASON, List.of(name, slot, reason), count.doubleValue())));
            });
        }
        return all;
    }

    @Override
    public void close() {
        byDatabase.values().forEach(UnresolvedCounts::close);
    }
}
