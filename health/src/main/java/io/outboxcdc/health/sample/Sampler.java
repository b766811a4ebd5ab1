package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Preflight;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts.Walsender;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.reader.SlotPosition;
import io.outboxcdc.pipeline.connect.reader.SlotPosition.Outlook;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;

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

/**
 * Takes health samples: it reads the databases, Connect and Kafka, selects the slots to watch, and has the
 * {@link Evaluator} rate each slot against its history. A misdirection is a connector or Kafka cluster that turns out to
 * belong to another database. Its facts are hidden, so that they are never compared with our slots. Not thread-safe.
 */
public final class Sampler {

    private final Clock clock;
    private final Sources sources;
    private final Evaluator evaluator;
    private final IdentityWatch identity;
    private final SlotSelection selection;
    private final HeartbeatClock heartbeats = new HeartbeatClock();

    /** The slots of each database, as of its last successful sample. */
    private final Map<String, List<ExpectedSlot>> watched = new LinkedHashMap<>();

    /** By slot key, whether the previous sample expects the slot to advance. It helps to skip offset requests. */
    private final Map<String, Outlook> outlooks = new HashMap<>();

    private Set<String> protectedDatabases = Set.of();

    public Sampler(
            Clock clock, Sources sources, List<DatabaseTarget> databases, Thresholds thresholds, Duration interval) {
        this.clock = clock;
        this.sources = sources;
        this.evaluator = new Evaluator(databases, thresholds, interval);
        this.identity = new IdentityWatch(sources);
        this.selection = new SlotSelection(
                sources, evaluator, identity, thresholds.schedules().keySet());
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
        evaluator.tracks().forEach(track -> track.addHistoriesTo(all));
        return all;
    }

    /** Applies the result of a comparison that {@link Observation#comparisonDue} has asked for. */
    public void compared(ExpectedSlot slot, ComparisonResult result) {
        evaluator.tracks().stream()
                .filter(track -> track.expected().key().equals(slot.key()))
                .forEach(track -> track.compared(result));
    }

    /** Names the databases whose outbox slots are dropped before they fill the disk, and so need no WAL limit. */
    public void protect(Set<String> databases) {
        protectedDatabases = databases;
    }

    /** Reads, corrects what was read, and evaluates, strictly in that order. The maps are by database or cluster name. */
    public HealthSample sample() {
        Instant begin = clock.instant();
        // Slots, offsets, end of the WAL: in this order, concurrent progress cannot look like a mismatch.
        Map<String, Reading<ServerFacts>> servers = sources.readDatabases();
        Map<String, ClusterStatus> clusters = sources.readClusters(slotPositions(servers), letterOrigins(servers));
        Map<String, Optional<Lsn>> walEnds = walEnds(servers, clusters);

        // The comparison also updates identity.ownConnector, which all later steps rely on.
        Misdirections misdirections = identity.compare(servers, clusters);
        clusters.replaceAll((name, cluster) -> misdirections.hideFrom(cluster));
        servers.replaceAll((name, reading) -> reading.map(server -> selection.rereadPublications(name, server)));

        Instant now = clock.instant();
        watched.putAll(selection.select(servers));
        List<SlotStatus> slots = new ArrayList<>();
        List<DatabaseStatus> databases = new ArrayList<>();
        watched.forEach((name, own) -> {
            Reading<ServerFacts> facts = Objects.requireNonNull(servers.get(name))
                    .map(server -> evaluator.withOutboxPublications(own, server));
            List<Evaluator.Input> inputs = own.stream()
                    .map(slot -> input(slot, clusters, misdirections, now))
                    .toList();
            List<SlotStatus> rated =
                    evaluator.evaluate(now, name, facts, walEnds.getOrDefault(name, Optional.empty()), inputs);
            slots.addAll(rated);
            databases.add(evaluator.status(name, facts, server -> preflight(name, server, rated)));
        });
        outlooks.clear();
        slots.forEach(slot -> outlooks.put(slot.expected().key(), outlook(slot.observation())));

        List<Misdirection> reported = misdirections.all();
        if (reported.isEmpty() && !hasPipeline(slots, databases)) {
            // The URL may name the wrong database. If outbox connectors read another one on this server, report
            // Connect as unreadable for that reason, which raises an alert.
            reported = identity.readersOfOtherDatabases(servers, clusters);
            reported.forEach(reason -> clusters.replaceAll((name, cluster) -> Misdirections.unusable(cluster, reason)));
        }
        Duration elapsed = Duration.between(begin, now);
        return new HealthSample(now, elapsed, databases, slots, List.copyOf(clusters.values()), List.of(), reported);
    }

    /** The end of a database's WAL is read again only if an offset has passed it, because no other comparison could change. */
    private Map<String, Optional<Lsn>> walEnds(
            Map<String, Reading<ServerFacts>> servers, Map<String, ClusterStatus> clusters) {
        List<Lsn> offsets = clusters.values().stream()
                .flatMap(cluster -> cluster.lastKnown().values().stream())
                .flatMap(connector ->
                        connector
                                .offset()
                                .value()
                                .flatMap(stored -> stored.flatMap(ConnectorOffset::farthest))
                                .stream())
                .toList();
        return sources.readHeads(database -> Objects.requireNonNull(servers.get(database))
                .value()
                .map(ServerFacts::head)
                .filter(head -> offsets.stream().noneMatch(offset -> offset.isAfter(head))));
    }

    /** The positions of the configured slots, by cluster and connector name. */
    private Map<String, Map<String, SlotPosition>> slotPositions(Map<String, Reading<ServerFacts>> servers) {
        Map<String, Map<String, SlotPosition>> positions = new HashMap<>();
        servers.forEach((database, reading) -> {
            for (ExpectedSlot slot : sources.target(database).slots()) {
                Outlook outlook = outlooks.getOrDefault(slot.key(), Outlook.ADVANCE);
                SlotPosition position = reading.value()
                        .map(server -> server.slots().get(slot.slot()))
                        .map(found ->
                                new SlotPosition(found.walsender().map(Walsender::pid), found.confirmed(), outlook))
                        .orElse(SlotPosition.UNKNOWN);
                slot.connector()
                        .ifPresent(connector -> positions
                                .computeIfAbsent(connector.cluster(), _ -> new HashMap<>())
                                .merge(connector.name(), position, SlotPosition::farther));
            }
        });
        return positions;
    }

    /** How dead letters name the database of each configured slot, by cluster and connector name. */
    private Map<String, Map<String, String>> letterOrigins(Map<String, Reading<ServerFacts>> servers) {
        Map<String, Map<String, String>> origins = new HashMap<>();
        servers.forEach((database, reading) -> {
            for (ExpectedSlot slot : sources.target(database).slots()) {
                Optional<String> origin = reading.value().flatMap(server -> letterOrigin(server, slot));
                if (origin.isPresent() && slot.connector().isPresent()) {
                    ConnectorRef connector = slot.connector().get();
                    origins.computeIfAbsent(connector.cluster(), _ -> new HashMap<>())
                            .put(connector.name(), origin.get());
                }
            }
        });
        return origins;
    }

    private static Optional<String> letterOrigin(ServerFacts server, ExpectedSlot slot) {
        return Optional.ofNullable(server.slots().get(slot.slot()))
                .flatMap(found -> LetterOrigin.of(
                        found.slot().database(), Map.of(OffsetKey.SYSTEM_ID.key, server.systemIdentifier())));
    }

    private static Outlook outlook(Observation sample) {
        if (sample.kafkaFailure().isPresent()) {
            return Outlook.KAFKA_UNREADABLE;
        }
        // A standstill is the time for which an advance has been due, so an idle slot has none.
        return sample.standstill().isZero() ? Outlook.IDLE : Outlook.ADVANCE;
    }

    /** Adds what Connect and Kafka report about the slot's connector. */
    private Evaluator.Input input(
            ExpectedSlot slot, Map<String, ClusterStatus> clusters, Misdirections wrong, Instant now) {
        if (slot.connector().isEmpty()) {
            return new Evaluator.Input(slot, new ConnectorView.NotWatched(), Optional.empty(), Optional.empty());
        }
        ConnectorRef connector = slot.connector().get();
        Misdirection foreign = wrong.connectors().get(connector);
        if (foreign != null) {
            return new Evaluator.Input(
                    slot,
                    new ConnectorView.Unreachable(Reading.unknown(foreign.message())),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(foreign));
        }
        ClusterStatus cluster = Objects.requireNonNull(clusters.get(connector.cluster()));
        // This corrects the age of the heartbeats that are read from Kafka.
        Duration ahead = sources.database(slot.database()).clockOffset();
        Optional<Reading<KafkaFacts>> kafka = cluster.kafkaOf(connector.name())
                .filter(any -> !wrong.kafka().containsKey(connector))
                .filter(any -> sources.cluster(cluster.name()).readsHeartbeats(connector.name()))
                .map(reading -> reading.map(topics -> heartbeats.convert(slot.key(), topics, now, ahead)));
        return new Evaluator.Input(
                slot,
                ConnectorView.of(cluster.reading(), connector.name()),
                identity.ownConnector(slot),
                kafka,
                Optional.ofNullable(wrong.kafka().get(connector)));
    }

    /** Whether there is a polling relay, or any slot besides those that were merely found on the server. */
    private static boolean hasPipeline(List<SlotStatus> slots, List<DatabaseStatus> databases) {
        return slots.stream().anyMatch(slot -> !slot.expected().isDiscovered())
                || databases.stream()
                        .anyMatch(each ->
                                each.lastKnown().flatMap(ServerFacts::relay).isPresent());
    }

    /** The findings about a slot's connector, brokers and tables. */
    public List<Problem> findings(Observation sample) {
        ExpectedSlot slot = sample.expected();
        List<Problem> findings = new ArrayList<>();
        identity.ownConnector(slot)
                .ifPresent(found -> findings.addAll(Checks.run(found.pipelineOf(slot), clusterFacts(slot))));
        sample.server().value().ifPresent(server -> findings.addAll(server.tableFindings(slot.slot())));
        sample.divergence().ifPresent(findings::add);
        return findings;
    }

    private Facts clusterFacts(ExpectedSlot slot) {
        return slot.connector()
                .map(connector -> sources.cluster(connector.cluster()).facts(connector.name()))
                .orElseGet(() -> Facts.none(slot.slot()));
    }

    /** A database's configuration problems, as the lines of its preflight alert. */
    private List<String> preflight(String database, ServerFacts server, List<SlotStatus> slots) {
        List<Observation> samples = slots.stream().map(SlotStatus::observation).toList();
        Map<String, Facts> facts = new HashMap<>();
        slots.forEach(slot -> facts.put(slot.expected().slot(), clusterFacts(slot.expected())));
        List<String> findings = new ArrayList<>(Preflight.of(server, facts, protectedDatabases.contains(database)));
        samples.forEach(sample -> Preflight.ofWatch(sample).ifPresent(findings::add));
        samples.forEach(sample -> sample.divergence().ifPresent(found -> findings.add(found.subject() + ": " + found)));
        return findings;
    }
}
