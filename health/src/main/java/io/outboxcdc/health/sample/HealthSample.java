package io.outboxcdc.health.sample;

import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.ServerNotices;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.GroupLag;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** One sample of all sources. {@code unwatched} has a notice for each connector that is not watched, but might be ours. */
public record HealthSample(
        Instant time,
        Duration duration,
        List<DatabaseStatus> databases,
        List<SlotStatus> slots,
        List<ClusterStatus> clusters,
        List<String> unwatched,
        List<Misdirection> misdirections) {

    /** Before the first sample. */
    public static final HealthSample NONE =
            new HealthSample(Instant.EPOCH, Duration.ZERO, List.of(), List.of(), List.of());

    /** One database. {@code lastKnown} is its last successful sample, and {@code retentions} omits its watched slots. */
    public record DatabaseStatus(
            String name,
            Reading<ServerFacts> reading,
            Optional<ServerFacts> lastKnown,
            OptionalDouble diskFullSeconds,
            List<String> preflight,
            Map<String, Retention> retentions,
            boolean fullDiskImminent) {

        public DatabaseStatus(
                String name,
                Reading<ServerFacts> reading,
                Optional<ServerFacts> lastKnown,
                OptionalDouble diskFullSeconds,
                List<String> preflight,
                Map<String, Retention> retentions) {
            this(
                    name,
                    reading,
                    lastKnown,
                    diskFullSeconds,
                    preflight,
                    retentions,
                    EscalationPolicy.isImminent(diskFullSeconds));
        }

        public Retention retention(Holder holder) {
            return retentions.getOrDefault(holder.key(), Retention.NONE);
        }

        public Optional<Forecast.Event> fullDisk() {
            return diskFullSeconds.stream().mapToObj(Forecast.Event::fullDisk).findFirst();
        }
    }

    /**
     * One Connect cluster.
     *
     * @param lastKnown from the last successful sample
     * @param watched the connectors of monitored slots
     * @param kafka by connector name; empty if Kafka is not monitored
     */
    public record ClusterStatus(
            String name,
            Reading<Map<String, ConnectorFacts>> reading,
            Map<String, ConnectorFacts> lastKnown,
            List<String> watched,
            Optional<Reading<Map<String, KafkaFacts>>> kafka,
            List<GroupLag> lags) {

        public Optional<String> kafkaFailure() {
            return kafka.flatMap(Reading::reason);
        }

        /** A connector's Kafka facts. They are present even if the connector is missing, so that its metrics are exported. */
        Optional<Reading<KafkaFacts>> kafkaOf(String connector) {
            return kafka.map(reading -> reading.map(all -> all.getOrDefault(connector, KafkaFacts.NONE)));
        }

        /** Whether Connect can reach Kafka. It reads offsets from there, so any offset is proof. */
        public boolean connectReadsKafka() {
            return reading.value().stream()
                    .flatMap(connectors -> connectors.values().stream())
                    .anyMatch(connector -> connector.offset().value().isPresent());
        }
    }

    public HealthSample(
            Instant time,
            Duration duration,
            List<DatabaseStatus> databases,
            List<SlotStatus> slots,
            List<ClusterStatus> clusters) {
        this(time, duration, databases, slots, clusters, List.of(), List.of());
    }

    public HealthSample withUnwatched(List<String> notices) {
        return new HealthSample(time, duration, databases, slots, clusters, notices, misdirections);
    }

    public Optional<DatabaseStatus> database(@Nullable String name) {
        return databases.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** The notices about connectors and servers. With several databases, a server's begin with its label. */
    public List<String> notices() {
        Stream<String> ofServers = databases.stream()
                .flatMap(database -> database.lastKnown().map(ServerNotices::of).orElse(List.of()).stream()
                        .map(notice -> databases.size() > 1 ? database.name() + ": " + notice : notice));
        return Stream.of(misdirections.stream().map(Misdirection::message), unwatched.stream(), ofServers)
                .flatMap(part -> part)
                .toList();
    }

    public Optional<ClusterStatus> cluster(@Nullable String name) {
        return clusters.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    public List<SlotStatus> slotsOf(@Nullable String database) {
        return slots.stream()
                .filter(each -> each.expected().database().equals(database))
                .toList();
    }

    /** Whether an alert with these labels is about the slot, its connector, its database or its cluster. */
    public static boolean isAbout(Map<String, String> labels, ExpectedSlot slot) {
        return labels.containsKey("database")
                ? slot.database().equals(labels.get("database"))
                        && slot.slot().equals(labels.getOrDefault("slot", slot.slot()))
                : slot.connector()
                        .filter(connector -> connector.cluster().equals(labels.get("cluster"))
                                && connector.name().equals(labels.getOrDefault("connector", connector.name())))
                        .isPresent();
    }

    /** An alert's slot, or else all slots of its database or Connect cluster. */
    public Stream<SlotStatus> slotsAbout(Map<String, String> labels) {
        return slots.stream().filter(slot -> isAbout(labels, slot.expected()));
    }

    public Optional<SlotStatus> slot(@Nullable String database, @Nullable String name) {
        return slotsOf(database).stream()
                .filter(each -> each.expected().slot().equals(name))
                .findFirst();
    }

    public Optional<ServerFacts> lastKnown(ExpectedSlot slot) {
        return database(slot.database()).flatMap(DatabaseStatus::lastKnown);
    }

    /** What retains WAL besides the monitored slots, largest first. */
    public List<Holder> otherHolders(DatabaseStatus database) {
        return database.lastKnown().stream()
                .flatMap(server -> server.holders().stream().filter(holder -> !isWatched(server, holder.name())))
                .toList();
    }

    /** The slots that block VACUUM, besides the monitored ones. */
    public List<VacuumHorizon> otherOldHorizons(DatabaseStatus database) {
        return database.lastKnown().stream()
                .flatMap(server -> server.harms().horizons().stream()
                        .filter(horizon -> horizon.isOld() && !isWatched(server, horizon.slot()))
                        .filter(horizon -> slot(database.name(), horizon.slot()).isEmpty()))
                .toList();
    }

    /** Slot names are unique across the databases of a server. */
    private boolean isWatched(ServerFacts server, String name) {
        return slots.stream()
                .map(SlotStatus::expected)
                .filter(slot -> slot.slot().equals(name))
                .anyMatch(slot -> lastKnown(slot)
                        .filter(known -> known.systemIdentifier().equals(server.systemIdentifier()))
                        .flatMap(known -> known.slot(slot))
                        .isPresent());
    }
}
