package io.outboxcdc.health.internal.sample;

import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.read.SlotPosition;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.SlotRegistration;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.health.internal.sample.Snapshot.ClusterStatus;
import io.outboxcdc.health.internal.sample.Snapshot.DatabaseStatus;
import io.outboxcdc.health.internal.state.DeliveryLag;
import io.outboxcdc.health.internal.state.Forecast;
import io.outboxcdc.health.internal.state.KafkaFacts;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.Preflight;
import io.outboxcdc.health.internal.state.PublicationFacts;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.health.internal.state.SlotFacts;
import io.outboxcdc.health.internal.state.SlotMemory;
import io.outboxcdc.health.internal.state.StateDecision;
import io.outboxcdc.health.internal.state.Thresholds;
import io.outboxcdc.health.internal.state.TimeLag;
import io.outboxcdc.health.internal.state.TimeSeries;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Samples the databases, Connect and Kafka, and keeps the history that evaluation needs. Not thread-safe. */
public final class Sampler {

    private final Clock clock;
    private final Sources sources;
    private final Map<String, ServerTrack> servers = new LinkedHashMap<>();
    private final Map<String, SlotTrack> slots = new LinkedHashMap<>();

    public Sampler(
            Clock clock, Sources sources, List<DatabaseTarget> databases, Thresholds thresholds, Duration interval) {
        this.clock = clock;
        this.sources = sources;
        StateDecision decision = new StateDecision(thresholds);
        for (DatabaseTarget database : databases) {
            servers.put(database.name(), new ServerTrack(database, interval));
            for (ExpectedSlot slot : database.slots()) {
                slots.put(slot.key(), new SlotTrack(slot, decision, interval));
            }
        }
    }

    /** Part of the state file. Older files lack {@code topics}, the settings that name each connector's topics. */
    public record Saved(
            Map<String, ServerTrack.Saved> servers,
            Map<String, SlotTrack.Saved> slots,
            Optional<Map<String, Map<String, String>>> topics) {}

    public Saved save() {
        Map<String, ServerTrack.Saved> ofServers = new LinkedHashMap<>();
        servers.forEach((name, track) -> ofServers.put(name, track.save()));
        Map<String, SlotTrack.Saved> ofSlots = new LinkedHashMap<>();
        slots.forEach((name, track) -> ofSlots.put(name, track.save()));
        Map<String, Map<String, String>> topics = new HashMap<>();
        sources.clusters().forEach(cluster -> cluster.saveTopics(topics));
        return new Saved(ofServers, ofSlots, Optional.of(topics));
    }

    /** Ignores databases and slots that are no longer configured. */
    public void restore(Saved saved) {
        servers.forEach(
                (name, track) -> Optional.ofNullable(saved.servers().get(name)).ifPresent(track::restore));
        slots.forEach(
                (key, track) -> Optional.ofNullable(saved.slots().get(key)).ifPresent(track::restore));
        sources.clusters().forEach(cluster -> saved.topics().ifPresent(cluster::restoreTopics));
    }

    /** Each slot's WAL over time, as {@code database/slot/retained} and {@code database/slot/unconfirmed}. */
    public Map<String, List<TimeSeries.Point>> histories() {
        Map<String, List<TimeSeries.Point>> all = new HashMap<>();
        slots.forEach((key, track) -> {
            all.put(key + "/retained", track.retained().points());
            all.put(key + "/unconfirmed", track.unconfirmed().points());
        });
        return all;
    }

    /** Reads all sources in the order that {@link Observation} requires, and evaluates them. */
    public Snapshot sample() {
        Instant begin = clock.instant();
        Map<String, Reading<ServerFacts>> facts = sources.readDatabases();
        Map<String, ClusterStatus> clusters = sources.readClusters(positions(facts));
        Map<String, Optional<Lsn>> heads = sources.readHeads();
        facts.replaceAll((name, reading) -> reading.map(server -> server.with(publications(name, server))));
        Instant now = clock.instant();

        facts.forEach((name, reading) -> track(name).take(now, reading));
        List<SlotStatus> statuses = new ArrayList<>();
        for (SlotTrack slot : slots.values()) {
            ServerTrack server = track(slot.expected().database());
            Observation observation = observe(now, slot, facts, clusters, heads);
            statuses.add(slot.take(observation, server));
        }
        return new Snapshot(
                now,
                Duration.between(begin, now),
                databases(facts, statuses),
                statuses,
                List.copyOf(clusters.values()));
    }

    /** The publications that the connectors read, which may differ from the configured ones. */
    private Map<String, PublicationFacts> publications(String database, ServerFacts server) {
        Map<String, PublicationFacts> publications = new HashMap<>(server.publications());
        for (SlotTrack track : slots.values()) {
            ExpectedSlot slot = track.expected();
            Optional<ConnectorFacts> connector = slot.connector().flatMap(this::lastKnown);
            if (!slot.database().equals(database)) {
                continue;
            }
            if (connector.isEmpty()) {
                if (hasUnconfirmedNames(slot, server)) {
                    publications.remove(slot.slot());
                }
                continue;
            }
            // An unreadable publication is unknown, not broken.
            Pipeline pipeline = connector.get().pipelineOf(slot);
            Optional.ofNullable(publications.remove(slot.slot()))
                    .filter(found -> found.pipeline().equals(pipeline))
                    .or(() -> sources.database(database)
                            .publication(slot, pipeline)
                            .value())
                    .ifPresent(found -> publications.put(slot.slot(), found));
        }
        return publications;
    }

    /**
     * Whether the slot's publication and table names are only assumed. Until Connect has answered, a publication or table that
     * does not exist may only be a wrong default.
     */
    private boolean hasUnconfirmedNames(ExpectedSlot slot, ServerFacts server) {
        PublicationFacts found = server.publications().get(slot.slot());
        SlotRegistration registered = server.registered().get(slot.slot());
        return slot.connector()
                        .filter(reference ->
                                !sources.cluster(reference.cluster()).hasAnswered())
                        .isPresent()
                && slot.declared().isEmpty()
                && server.slots().containsKey(slot.slot())
                && found != null
                && (found.oid().isEmpty() || found.catalog().tables().isEmpty())
                && (registered == null || !registered.publication().equals(found.name()));
    }

    private Optional<ConnectorFacts> lastKnown(ConnectorRef reference) {
        return Optional.ofNullable(
                sources.cluster(reference.cluster()).lastKnown().get(reference.name()));
    }

    /** The slots' positions, by cluster and connector name. */
    private Map<String, Map<String, SlotPosition>> positions(Map<String, Reading<ServerFacts>> facts) {
        Map<String, Map<String, SlotPosition>> positions = new HashMap<>();
        for (SlotTrack track : slots.values()) {
            ExpectedSlot slot = track.expected();
            SlotPosition position = Optional.ofNullable(facts.get(slot.database()))
                    .flatMap(Reading::value)
                    .map(server -> server.slots().get(slot.slot()))
                    .map(found -> new SlotPosition(found.walsender().map(SlotFacts.Walsender::pid), found.confirmed()))
                    .orElse(SlotPosition.UNKNOWN);
            slot.connector()
                    .ifPresent(connector -> positions
                            .computeIfAbsent(connector.cluster(), unused -> new HashMap<>())
                            .merge(connector.name(), position, SlotPosition::farther));
        }
        return positions;
    }

    private ServerTrack track(String database) {
        return Objects.requireNonNull(servers.get(database), database);
    }

    private Observation observe(
            Instant now,
            SlotTrack slot,
            Map<String, Reading<ServerFacts>> facts,
            Map<String, ClusterStatus> clusters,
            Map<String, Optional<Lsn>> heads) {
        ExpectedSlot expected = slot.expected();
        ServerTrack server = track(expected.database());
        Reading<ServerFacts> reading = facts.getOrDefault(expected.database(), Reading.unknown("not read"));
        Optional<ClusterStatus> cluster = expected.connector().map(reference -> clusters.get(reference.cluster()));
        String name = expected.connector().map(ConnectorRef::name).orElse("");
        Optional<Reading<Optional<ConnectorFacts>>> connector =
                cluster.map(status -> status.reading().map(all -> Optional.ofNullable(all.get(name))));
        Optional<Reading<KafkaFacts>> kafka = cluster.filter(
                        status -> sources.cluster(status.name()).readsHeartbeats(name))
                .flatMap(status -> status.kafkaOf(name));
        Optional<StoredOffset> offset =
                connector.flatMap(Reading::value).flatMap(found -> found).flatMap(ConnectorFacts::storedOffset);
        Optional<SlotFacts> found = reading.value().map(known -> known.slots().get(expected.slot()));
        server.promotion().ifPresent(promotion -> slot.promoted(now, promotion));
        SlotMemory memory = slot.remember(now, reading.value(), found, offset);
        TimeLag lag = found.flatMap(SlotFacts::confirmed)
                .map(confirmed -> TimeLag.of(server.heads(), confirmed, now.toEpochMilli()))
                .orElse(new TimeLag(0, false));
        Observation sample = new Observation(
                now,
                expected,
                reading,
                connector,
                heads.getOrDefault(expected.database(), Optional.empty()),
                kafka,
                server.change(),
                reading.value().isPresent() && slot.isBeingDecoded(now, found),
                lag,
                memory,
                slot.cadence(expected.connector().flatMap(this::lastKnown), offset));
        TimeLag sent = found.flatMap(SlotFacts::walsender)
                .flatMap(SlotFacts.Walsender::sent)
                .map(position -> TimeLag.of(server.heads(), position, now.toEpochMilli()))
                .orElse(lag);
        return sample.withLag(DeliveryLag.of(sample, lag, sent));
    }

    private List<DatabaseStatus> databases(Map<String, Reading<ServerFacts>> facts, List<SlotStatus> statuses) {
        List<DatabaseStatus> all = new ArrayList<>();
        servers.forEach((name, track) -> {
            List<Observation> samples = statuses.stream()
                    .filter(slot -> slot.expected().database().equals(name))
                    .map(SlotStatus::observation)
                    .toList();
            all.add(new DatabaseStatus(
                    name,
                    facts.getOrDefault(name, Reading.unknown("not read")),
                    track.lastKnown(),
                    track.lastKnown()
                            .map(server -> Forecast.diskFull(server, track.growth()))
                            .orElse(Forecast.NONE.diskFullSeconds()),
                    track.lastKnown().map(server -> preflight(server, samples)).orElse(List.of())));
        });
        return all;
    }

    /** The findings about a slot's connector, brokers and tables. */
    public List<Finding> findings(Observation sample) {
        ExpectedSlot slot = sample.expected();
        List<Finding> findings = new ArrayList<>();
        slot.connector()
                .ifPresent(connector -> lastKnown(connector)
                        .ifPresent(
                                found -> findings.addAll(Checks.run(found.pipelineOf(slot), clusterFacts(connector)))));
        sample.server().value().ifPresent(server -> findings.addAll(server.tableFindings(slot.slot())));
        sample.divergence().ifPresent(findings::add);
        return findings;
    }

    private Facts clusterFacts(ConnectorRef connector) {
        return sources.cluster(connector.cluster()).facts(connector.name());
    }

    private List<String> preflight(ServerFacts server, List<Observation> samples) {
        Map<String, Facts> facts = new HashMap<>();
        for (Observation sample : samples) {
            ExpectedSlot slot = sample.expected();
            slot.connector().ifPresent(connector -> facts.put(slot.slot(), clusterFacts(connector)));
        }
        List<String> findings = new ArrayList<>(Preflight.of(server, facts));
        samples.forEach(sample -> Preflight.ofWatch(sample).ifPresent(findings::add));
        samples.forEach(sample -> sample.divergence().ifPresent(found -> findings.add(found.object() + ": " + found)));
        return findings;
    }
}
