package io.outboxcdc.health.internal.sample;

import io.outboxcdc.admin.check.Checks;
import io.outboxcdc.admin.check.Facts;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.identity.Misdirection;
import io.outboxcdc.admin.internal.read.SlotPosition;
import io.outboxcdc.admin.internal.read.SlotPosition.Outlook;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.SlotRegistration;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.health.internal.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.Preflight;
import io.outboxcdc.health.internal.state.PublicationFacts;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.health.internal.state.SlotFacts;
import io.outboxcdc.health.internal.state.Thresholds;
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
import java.util.Set;

/** Samples the databases, Connect and Kafka, and keeps the history that evaluation needs. Not thread-safe. */
public final class Sampler {

    private final Clock clock;
    private final Sources sources;
    private final Evaluator evaluator;
    private final Set<String> scheduled;

    /** The slots of each database, as of its last successful sample. */
    private final Map<String, List<ExpectedSlot>> watched = new LinkedHashMap<>();

    /** What the previous sample lets expect of each slot, by its key. */
    private final Map<String, Outlook> outlooks = new HashMap<>();

    private final IdentityWatch identity;
    private final HeartbeatClock heartbeats = new HeartbeatClock();

    /** How far this clock is ahead of each database's. */
    private final Map<String, Duration> clockOffsets = new HashMap<>();

    private Misdirections misdirections = Misdirections.NONE;

    public Sampler(
            Clock clock, Sources sources, List<DatabaseTarget> databases, Thresholds thresholds, Duration interval) {
        this.clock = clock;
        this.sources = sources;
        this.identity = new IdentityWatch(sources);
        this.evaluator = new Evaluator(databases, thresholds, interval);
        this.scheduled = thresholds.schedules().keySet();
        databases.forEach(database -> watched.put(
                database.name(),
                database.slots().stream()
                        .filter(slot -> slot.kind() != ExpectedSlot.Kind.ASSUMED)
                        .toList()));
    }

    /** Part of the state file. Older files lack {@code topics}, the settings that name each connector's topics. */
    public record Saved(
            Map<String, ServerTrack.Saved> servers,
            Map<String, SlotTrack.Saved> slots,
            Optional<Map<String, Map<String, String>>> topics) {}

    public Saved save() {
        Saved saved = evaluator.save();
        Map<String, Map<String, String>> topics = new HashMap<>();
        sources.clusters().forEach(cluster -> cluster.saveTopics(topics));
        return new Saved(saved.servers(), saved.slots(), Optional.of(topics));
    }

    /** Ignores databases and slots that are no longer configured. */
    public void restore(Saved saved) {
        evaluator.restore(saved);
        sources.clusters().forEach(cluster -> saved.topics().ifPresent(cluster::restoreTopics));
    }

    /** Each slot's WAL over time, as {@code database/slot/retained} and {@code database/slot/unconfirmed}. */
    public Map<String, List<TimeSeries.Point>> histories() {
        Map<String, List<TimeSeries.Point>> all = new HashMap<>();
        evaluator.tracks().forEach(track -> {
            String key = track.expected().key();
            all.put(key + "/retained", track.retained().points());
            all.put(key + "/unconfirmed", track.unconfirmed().points());
        });
        return all;
    }

    /** Reads all sources in the order that {@link Observation} requires, and evaluates them. */
    public HealthSample sample() {
        Instant begin = clock.instant();
        Map<String, Reading<ServerFacts>> facts = sources.readDatabases();
        Map<String, ClusterStatus> clusters = sources.readClusters(positions(facts));
        Map<String, Optional<Lsn>> heads = sources.readHeads();
        misdirections = identity.compare(facts, clusters);
        clusters.replaceAll((name, cluster) -> misdirections.hideFrom(cluster));
        if (clusters.values().stream().anyMatch(cluster -> cluster.kafka().isPresent())) {
            facts.forEach((name, reading) -> reading.flatMap(
                            any -> sources.database(name).time())
                    .value()
                    .ifPresent(time -> clockOffsets.put(name, Duration.between(time, clock.instant()))));
        }
        facts.replaceAll((name, reading) -> reading.map(server -> server.with(publications(name, server))));
        Instant now = clock.instant();

        select(facts);
        List<SlotStatus> statuses = new ArrayList<>();
        List<DatabaseStatus> databases = new ArrayList<>();
        watched.forEach((name, slots) -> {
            Reading<ServerFacts> reading = facts.getOrDefault(name, Reading.unknown("not read"))
                    .map(server -> server.with(ofOutboxes(slots, server)));
            List<SlotStatus> own = evaluator.evaluate(
                    now,
                    name,
                    reading,
                    heads.getOrDefault(name, Optional.empty()),
                    slots.stream().map(slot -> input(slot, clusters, now)).toList());
            statuses.addAll(own);
            databases.add(evaluator.status(
                    name,
                    reading,
                    server -> preflight(
                            server, own.stream().map(SlotStatus::observation).toList())));
        });
        outlooks.clear();
        statuses.forEach(status -> outlooks.put(status.expected().key(), outlook(status.observation())));
        boolean seesPipeline = statuses.stream()
                        .anyMatch(slot -> !slot.expected().isDiscovered())
                || databases.stream()
                        .anyMatch(each ->
                                each.lastKnown().flatMap(ServerFacts::relay).isPresent());
        List<Misdirection> wrong = misdirections.all();
        if (wrong.isEmpty() && !seesPipeline) {
            wrong = identity.siblings(facts, clusters);
            wrong.forEach(sibling -> clusters.replaceAll((name, cluster) -> Misdirections.unusable(cluster, sibling)));
        }
        return new HealthSample(
                now,
                Duration.between(begin, now),
                databases,
                statuses,
                List.copyOf(clusters.values()),
                List.of(),
                wrong);
    }

    private void select(Map<String, Reading<ServerFacts>> facts) {
        SlotSelection selection = new SlotSelection(
                evaluator::hasServedOutbox, slot -> slot.connector().flatMap(this::lastKnown));
        facts.forEach((name, reading) -> reading.value()
                .ifPresent(server -> watched.put(name, new ArrayList<>(selection.expected(target(name), server)))));
        facts.forEach((name, reading) -> reading.value()
                .ifPresent(server -> Objects.requireNonNull(watched.get(name))
                        .addAll(selection.discovered(target(name), server, scheduled))));
    }

    private DatabaseTarget target(String database) {
        return sources.database(database).target();
    }

    /** The publications to check: those of the slots that serve an outbox. */
    private Map<String, PublicationFacts> ofOutboxes(List<ExpectedSlot> slots, ServerFacts server) {
        Map<String, PublicationFacts> publications = new HashMap<>();
        for (ExpectedSlot slot : slots) {
            PublicationFacts found = server.publications().get(slot.slot());
            if (found != null && slot.servesOutbox()) {
                publications.put(slot.slot(), evaluator.track(slot).filter().applyTo(found));
            }
        }
        return publications;
    }

    /** The publications that the connectors read, which may differ from the configured ones. */
    private Map<String, PublicationFacts> publications(String database, ServerFacts server) {
        Map<String, PublicationFacts> publications = new HashMap<>(server.publications());
        for (ExpectedSlot slot : target(database).slots()) {
            Optional<ConnectorFacts> connector = slot.connector().flatMap(this::lastKnown);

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
                        sources.cluster(reference.cluster()).lastKnown().get(reference.name()))
                .filter(any -> !misdirections.connectors().containsKey(reference));
    }

    /** The slots' positions, by cluster and connector name. */
    private Map<String, Map<String, SlotPosition>> positions(Map<String, Reading<ServerFacts>> facts) {
        Map<String, Map<String, SlotPosition>> positions = new HashMap<>();
        for (ExpectedSlot slot : watched.keySet().stream()
                .flatMap(name -> target(name).slots().stream())
                .toList()) {
            SlotPosition position = Optional.ofNullable(facts.get(slot.database()))
                    .flatMap(Reading::value)
                    .map(server -> server.slots().get(slot.slot()))
                    .map(found -> new SlotPosition(
                            found.walsender().map(SlotFacts.Walsender::pid),
                            found.confirmed(),
                            outlooks.getOrDefault(slot.key(), Outlook.ADVANCE)))
                    .orElse(SlotPosition.UNKNOWN);
            slot.connector()
                    .ifPresent(connector -> positions
                            .computeIfAbsent(connector.cluster(), unused -> new HashMap<>())
                            .merge(connector.name(), position, SlotPosition::farther));
        }
        return positions;
    }

    private static Outlook outlook(Observation sample) {
        if (sample.kafkaFailure().isPresent()) {
            return Outlook.KAFKA_UNREADABLE;
        }
        return sample.standstill().isZero() ? Outlook.IDLE : Outlook.ADVANCE;
    }

    private Evaluator.Input input(ExpectedSlot slot, Map<String, ClusterStatus> clusters, Instant now) {
        Optional<ClusterStatus> cluster = slot.connector().map(reference -> clusters.get(reference.cluster()));
        String name = slot.connector().map(ConnectorRef::name).orElse("");
        Optional<Misdirection> foreign = slot.connector().map(misdirections.connectors()::get);
        boolean ownKafka = slot.connector().map(misdirections.kafka()::get).isEmpty();
        Duration ahead = clockOffsets.getOrDefault(slot.database(), Duration.ZERO);
        return new Evaluator.Input(
                slot,
                cluster.map(status -> foreign.isPresent()
                        ? Reading.unknown(foreign.get().message())
                        : status.reading().map(all -> Optional.ofNullable(all.get(name)))),
                slot.connector().flatMap(this::lastKnown),
                cluster.filter(status -> ownKafka && foreign.isEmpty())
                        .filter(status -> sources.cluster(status.name()).readsHeartbeats(name))
                        .flatMap(status -> status.kafkaOf(name))
                        .map(reading -> reading.map(topics -> heartbeats.convert(slot.key(), topics, now, ahead))));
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
