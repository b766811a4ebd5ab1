package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What incidents need to know of a sample: which slots form a pipeline, what they depend on, and whether events flow.
 *
 * @param fullDisks the forecasts of the WAL disks, by database
 */
public record SlotDependencies(
        List<Slot> slots, Set<String> unreadableDatabases, Map<String, Forecast.Event> fullDisks) {

    enum Flow {
        STOPPED,
        /** Nothing shows a stall, but the connector has yet to confirm anything, or a replay is unfinished. */
        UNPROVEN,
        FLOWING
    }

    /** What has become of a slot's undelivered changes, the worst first. */
    enum Safety {
        MAY_BE_MISSING,
        /** The slot is gone, but the events are rows of the outbox. */
        IN_OUTBOX,
        UNKNOWN,
        IN_SLOT,
        RELAYED
    }

    /**
     * One slot.
     *
     * @param outage the unreachable database or cluster that its client depends on
     * @param permanentFailure whether its task has failed in a way that no outage causes
     * @param fillsDisk whether it is at fault, and retains over half as much WAL as the server's largest holder
     */
    record Slot(
            ExpectedSlot expected,
            Flow flow,
            Safety safety,
            Optional<Scope> outage,
            boolean permanentFailure,
            Optional<Forecast.Event> forecast,
            boolean fillsDisk) {

        Scope scope() {
            return new Scope(expected.servesOutbox() ? Scope.Type.PIPELINE : Scope.Type.SLOT, expected.pipelineKey());
        }
    }

    public static SlotDependencies of(HealthSample healthSample) {
        return new SlotDependencies(
                healthSample.slots().stream()
                        .map(slot -> new Slot(
                                slot.expected(),
                                flow(slot),
                                safety(slot),
                                outage(slot.observation()),
                                slot.observation()
                                        .connectorFacts()
                                        .flatMap(ConnectorFacts::firstFailure)
                                        .filter(failure -> !failure.retriable())
                                        .isPresent(),
                                slot.nextLimit(),
                                fillsDisk(slot)))
                        .toList(),
                healthSample.databases().stream()
                        .filter(database -> database.reading().value().isEmpty())
                        .map(HealthSample.DatabaseStatus::name)
                        .collect(Collectors.toSet()),
                healthSample.databases().stream()
                        .filter(database -> database.fullDisk().isPresent())
                        .collect(Collectors.toMap(
                                HealthSample.DatabaseStatus::name,
                                database -> database.fullDisk().orElseThrow())));
    }

    Scope scopeOf(Map<String, String> labels) {
        boolean ofOneSlot = labels.containsKey("slot") || labels.containsKey("connector");
        return slots.stream()
                .filter(slot -> ofOneSlot && HealthSample.isAbout(labels, slot.expected))
                .map(Slot::scope)
                .findFirst()
                .orElseGet(() -> Scope.of(labels));
    }

    List<Scope> fillingDiskOf(String database) {
        return slots.stream()
                .filter(slot -> slot.fillsDisk && slot.expected.database().equals(database))
                .map(Slot::scope)
                .distinct()
                .toList();
    }

    Stream<Slot> slotsOf(Scope scope) {
        return slots.stream().filter(slot -> slot.scope().equals(scope));
    }

    /** The scope's own slots, or for a database or cluster those of its connectors. */
    Stream<Slot> dependentsOf(Scope scope) {
        return switch (scope.type()) {
            case DATABASE ->
                slots.stream()
                        .filter(slot -> slot.expected.isReadByConnector()
                                && slot.expected.database().equals(scope.name()));
            case CLUSTER ->
                slots.stream().filter(slot -> HealthSample.isAbout(Map.of("cluster", scope.name()), slot.expected));
            default -> slotsOf(scope);
        };
    }

    boolean isUnavailable(Scope source) {
        return slots.stream().anyMatch(slot -> slot.outage.equals(Optional.of(source)));
    }

    boolean hasPermanentFailure(Scope scope) {
        return slotsOf(scope).anyMatch(Slot::permanentFailure);
    }

    Optional<Scope> outageOf(Scope scope) {
        return slotsOf(scope).flatMap(slot -> slot.outage.stream()).findFirst();
    }

    /**
     * Whether this is a pipeline that is not known to deliver, or another slot whose client is stopped.
     * After a restart, an unreadable database may list no slots.
     */
    boolean awaitsDelivery(Scope scope) {
        if (scope.type() == Scope.Type.SLOT) {
            return slotsOf(scope).anyMatch(slot -> slot.flow == Flow.STOPPED);
        }
        return scope.type() == Scope.Type.PIPELINE
                && (slotsOf(scope).anyMatch(slot -> slot.flow != Flow.FLOWING)
                        || unreadableDatabases.stream()
                                .anyMatch(name -> scope.name().startsWith(name + "/")));
    }

    private static boolean fillsDisk(SlotStatus slot) {
        Observation sample = slot.observation();
        return (slot.finding().state() != SlotState.OK || sample.retention().isOverdue())
                && sample.server()
                        .value()
                        .filter(server -> 2 * slot.measures().retainedBytes() > server.heldBytes())
                        .isPresent();
    }

    private static Flow flow(SlotStatus slot) {
        Observation sample = slot.observation();
        if (sample.isRelayed()) {
            return Flow.FLOWING;
        }
        if (sample.wrongDatabase().isPresent()) {
            return Flow.UNPROVEN;
        }
        SlotState state = slot.finding().state();
        if (!state.flows()) {
            return state.impact() == SlotState.Impact.STALLED || state == SlotState.LOST || state == SlotState.MISSING
                    ? Flow.STOPPED
                    : Flow.UNPROVEN;
        }
        boolean confirmed = sample.idleUntil().equals(Optional.of(sample.now()))
                || sample.memory()
                        .reader()
                        .map(reader -> !reader.since().isAfter(sample.memory().progressed()))
                        .orElse(state == SlotState.OK);
        boolean replaying = sample.recovery().isPresent() || sample.isReplayPending();
        return confirmed && !replaying ? Flow.FLOWING : Flow.UNPROVEN;
    }

    private static Safety safety(SlotStatus slot) {
        Observation sample = slot.observation();
        if (sample.isRelayed()) {
            return Safety.RELAYED;
        }
        if (sample.wrongDatabase().isPresent()) {
            return Safety.UNKNOWN;
        }
        // Table-free events exist only in the WAL. A changed server may lack the rows, as may a table after a deletion.
        boolean hasRows = slot.expected().servesOutbox()
                && sample.serverChange().isEmpty()
                && sample.deletion().isEmpty()
                && sample.publication()
                        .filter(facts -> !facts.catalog().tables().isEmpty())
                        .filter(facts -> facts.pipeline().routers().stream()
                                .allMatch(router -> router.messagePrefix().isEmpty()))
                        .isPresent();
        SlotState state = slot.finding().state();
        if (hasRows && (state == SlotState.LOST || state == SlotState.MISSING)) {
            return Safety.IN_OUTBOX;
        }
        return switch (state.impact()) {
            case SKIPS_EVENTS -> Safety.MAY_BE_MISSING;
            case UNKNOWN -> Safety.UNKNOWN;
            default -> Safety.IN_SLOT;
        };
    }

    private static Optional<Scope> outage(Observation sample) {
        if (sample.server().value().isEmpty()) {
            return Optional.of(new Scope(Scope.Type.DATABASE, sample.expected().database()));
        }
        return sample.expected()
                .connector()
                .filter(any -> sample.isKafkaDown() || sample.connectFailure().isPresent())
                .map(connector -> new Scope(Scope.Type.CLUSTER, connector.cluster()));
    }
}
