package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Turns readings into slot states and forecasts, and keeps the history that this needs. It does no I/O. Not thread-safe. */
public final class Evaluator {

    private final StateDecision decision;
    private final Duration interval;
    private final Map<String, ServerTrack> servers = new LinkedHashMap<>();
    private final Map<String, SlotTrack> slots = new LinkedHashMap<>();

    /** The saved history of slots that may be found again once their database responds. */
    private final Map<String, SlotTrack.Saved> unclaimed = new HashMap<>();

    /** A slot to evaluate, and what is known of its connector. See {@link Observation} for the components. */
    public record Input(
            ExpectedSlot slot,
            ConnectorView connector,
            Optional<ConnectorFacts> lastKnown,
            Optional<Reading<KafkaFacts>> kafka,
            Optional<Misdirection> misdirection) {

        public Input(
                ExpectedSlot slot,
                ConnectorView connector,
                Optional<ConnectorFacts> lastKnown,
                Optional<Reading<KafkaFacts>> kafka) {
            this(slot, connector, lastKnown, kafka, Optional.empty());
        }
    }

    public Evaluator(List<DatabaseTarget> databases, Thresholds thresholds, Duration interval) {
        this.decision = new StateDecision(thresholds);
        this.interval = interval;
        databases.forEach(database -> servers.put(database.name(), new ServerTrack(database, interval)));
    }

    public Sampler.Saved save() {
        Map<String, ServerTrack.Saved> ofServers = new LinkedHashMap<>();
        servers.forEach((name, track) -> ofServers.put(name, track.save()));
        Map<String, SlotTrack.Saved> ofSlots = new LinkedHashMap<>(unclaimed);
        slots.forEach((key, track) -> ofSlots.put(key, track.save()));
        return new Sampler.Saved(ofServers, ofSlots, Optional.empty());
    }

    /** Call this before the first sample. It ignores databases that are no longer configured. */
    public void restore(Sampler.Saved saved) {
        servers.forEach(
                (name, track) -> Optional.ofNullable(saved.servers().get(name)).ifPresent(track::restore));
        unclaimed.putAll(saved.slots());
        unclaimed.keySet().removeIf(key -> servers.keySet().stream().noneMatch(name -> key.startsWith(name + "/")));
    }

    /** Evaluates one database's slots. If it was read, the history of its other slots is discarded. */
    public List<SlotStatus> evaluate(
            Instant now,
            String database,
            Reading<ServerFacts> reading,
            Optional<Lsn> headAfterOffsets,
            List<Input> inputs) {
        ServerTrack server = server(database);
        server.take(now, reading);
        List<SlotStatus> statuses = new ArrayList<>();
        Map<String, Double> growth = new HashMap<>();
        for (Input input : inputs) {
            SlotTrack track = track(input.slot());
            SlotStatus status = track.take(observe(now, track, reading, headAfterOffsets, input), server);
            growth.put(input.slot().slot(), status.measures().growth().orElse(0));
            statuses.add(status);
        }
        if (reading.value().isPresent()) {
            server.evaluateHolders(now, reading.value().get(), growth);
            unclaimed.keySet().removeIf(key -> key.startsWith(database + "/"));
            slots.values()
                    .removeIf(track -> track.expected().database().equals(database)
                            && !growth.containsKey(track.expected().slot()));
        }
        server.lastKnown()
                .ifPresent(facts -> statuses.replaceAll(status -> status.withForecast(
                        facts, server.growth(), track(status.expected()).loss())));
        return statuses;
    }

    /** The database's status after {@link #evaluate}. */
    public HealthSample.DatabaseStatus status(
            String database, Reading<ServerFacts> reading, Function<ServerFacts, List<String>> preflight) {
        ServerTrack track = server(database);
        Optional<ServerFacts> known = track.lastKnown();
        return new HealthSample.DatabaseStatus(
                database,
                reading,
                known,
                known.map(server -> Forecast.diskFull(server, track.growth())).orElse(OptionalDouble.empty()),
                known.map(preflight).orElse(List.of()),
                track.retentions(),
                track.isFullDiskImminent());
    }

    Collection<SlotTrack> tracks() {
        return slots.values();
    }

    /** Keeps only the publications to check: those of the slots that serve an outbox. */
    ServerFacts withOutboxPublications(List<ExpectedSlot> watched, ServerFacts server) {
        Map<String, PublicationFacts> publications = new HashMap<>();
        for (ExpectedSlot slot : watched) {
            PublicationFacts found = server.publications().get(slot.slot());
            if (found != null && slot.servesOutbox()) {
                publications.put(slot.slot(), track(slot).filter().applyTo(found));
            }
        }
        return server.with(publications);
    }

    /** Whether the slot was seen together with its outbox's publication, in this run or an earlier one. */
    boolean hasServedOutbox(ExpectedSlot slot) {
        return Optional.ofNullable(slots.get(slot.key()))
                .flatMap(SlotTrack::memory)
                .or(() -> Optional.ofNullable(unclaimed.get(slot.key())).flatMap(SlotTrack.Saved::memory))
                .filter(memory -> memory.seen() && memory.publication().isPresent())
                .isPresent();
    }

    SlotTrack track(ExpectedSlot slot) {
        SlotTrack track = slots.computeIfAbsent(slot.key(), key -> {
            SlotTrack created = new SlotTrack(slot, decision, interval);
            Optional.ofNullable(unclaimed.remove(key)).ifPresent(created::restore);
            return created;
        });
        track.expect(slot);
        return track;
    }

    private ServerTrack server(String database) {
        return Objects.requireNonNull(servers.get(database), database);
    }

    private Observation observe(
            Instant now, SlotTrack slot, Reading<ServerFacts> reading, Optional<Lsn> head, Input input) {
        ServerTrack server = server(input.slot().database());
        Optional<ConnectorOffset> offset = input.connector().facts().flatMap(ConnectorFacts::storedOffset);
        Optional<SlotFacts> found = reading.value().flatMap(known -> known.slot(input.slot()));
        server.promotion().ifPresent(promotion -> slot.promoted(now, promotion));
        Cadence cadence = slot.cadence(input.lastKnown(), offset);
        Retention retention = Retention.NONE;
        int reconnections = 0;
        if (found.isPresent()) {
            ServerFacts facts = reading.value().orElseThrow();
            retention = slot.retention().after(now, facts.holder(found.get()), cadence, facts, server.heads());
            reconnections = slot.reconnections().after(now, found.get(), facts.flushed());
        }
        Observation sample = new Observation(
                now,
                input.slot(),
                reading,
                input.connector(),
                head,
                input.kafka(),
                input.slot().isDiscovered() ? Optional.empty() : server.change(),
                reading.value().isPresent() && slot.isBeingDecoded(now, found),
                new TimeLag(0, false),
                slot.remember(now, reading.value(), found, offset),
                cadence,
                Optional.empty(),
                retention,
                reconnections,
                input.misdirection());
        return slot.withLag(sample, server.heads());
    }
}
