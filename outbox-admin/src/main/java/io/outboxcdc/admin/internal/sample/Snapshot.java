package io.outboxcdc.admin.internal.sample;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.GroupLag;
import io.outboxcdc.admin.internal.state.KafkaFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.ServerFacts;
import io.outboxcdc.admin.internal.state.ServerFacts.Holder;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * All that one sample found. Immutable.
 *
 * @param duration how long taking it took
 */
public record Snapshot(
        Instant time,
        Duration duration,
        List<DatabaseStatus> databases,
        List<SlotStatus> slots,
        List<ClusterStatus> clusters) {

    /** Before the first sample. */
    public static final Snapshot NONE = new Snapshot(Instant.EPOCH, Duration.ZERO, List.of(), List.of(), List.of());

    /**
     * One database.
     *
     * @param lastKnown what the server last said; empty when it never answered
     * @param diskFullSeconds until the WAL's volume is full; empty when that is not foreseeable
     * @param preflight settings that make a fault worse
     */
    public record DatabaseStatus(
            String name,
            Reading<ServerFacts> reading,
            Optional<ServerFacts> lastKnown,
            OptionalDouble diskFullSeconds,
            List<String> preflight) {}

    /**
     * One Connect cluster.
     *
     * @param lastKnown the connectors as Connect last told of them; none when it never answered
     * @param watched the connectors that slots expect
     * @param kafka by the connector's name; an outer empty when Kafka is not watched
     * @param lags of the consumer groups that are watched
     */
    public record ClusterStatus(
            String name,
            Reading<Map<String, ConnectorFacts>> reading,
            Map<String, ConnectorFacts> lastKnown,
            List<String> watched,
            Optional<Reading<Map<String, KafkaFacts>>> kafka,
            List<GroupLag> lags) {

        /** Whether Kafka Connect has told the offset of a connector, which it reads from Kafka. */
        public boolean connectHearsFromKafka() {
            return reading.value().stream()
                    .flatMap(connectors -> connectors.values().stream())
                    .anyMatch(connector -> connector.offset().value().isPresent());
        }
    }

    /** What the server of a slot last said; empty when it never answered. */
    public Optional<ServerFacts> lastKnown(ExpectedSlot slot) {
        return databases.stream()
                .filter(database -> database.name().equals(slot.database()))
                .findFirst()
                .flatMap(DatabaseStatus::lastKnown);
    }

    /** Who holds WAL on a database's server beside the slots that are watched, the one that holds most first. */
    public List<Holder> otherHolders(DatabaseStatus database) {
        return database.lastKnown().stream()
                .flatMap(server -> server.holders().stream().filter(holder -> !isWatched(server, holder)))
                .toList();
    }

    /** Several databases of one server can have a slot each; no two slots of a server have the same name. */
    private boolean isWatched(ServerFacts server, Holder holder) {
        return slots.stream()
                .map(SlotStatus::expected)
                .filter(slot -> slot.slot().equals(holder.name()))
                .flatMap(slot -> lastKnown(slot).stream())
                .anyMatch(known -> known.systemIdentifier().equals(server.systemIdentifier())
                        && known.slots().containsKey(holder.name()));
    }
}
