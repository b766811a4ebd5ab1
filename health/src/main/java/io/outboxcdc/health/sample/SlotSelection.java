package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.Kind;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.pipeline.binding.ConnectorSearch.DEFAULT;
import static java.util.Objects.requireNonNull;

/** Decides which publications and slots are watched, and which slots serve an outbox. Only the sampling thread calls it. */
record SlotSelection(Sources sources, Evaluator evaluator, IdentityWatch identity, Set<String> scheduled) {

    /** Replaces the configured publications with those that the deployed connectors read. Call it before {@link #select}. */
    ServerFacts rereadPublications(String database, ServerFacts server) {
        Map<String, PublicationFacts> bySlot = new HashMap<>(server.publications());
        for (ExpectedSlot slot : sources.target(database).slots()) {
            PublicationFacts known = bySlot.get(slot.slot());
            Optional<Pipeline> deployed = identity.ownConnector(slot).map(connector -> connector.pipelineOf(slot));
            if (deployed.isPresent() && (known == null || !known.pipeline().equals(deployed.get()))) {
                // An unreadable publication is left out, so that it counts as unknown and not as broken.
                bySlot.remove(slot.slot());
                sources.database(database)
                        .publication(slot, deployed.get(), server)
                        .value()
                        .ifPresent(found -> bySlot.put(slot.slot(), found));
            } else if (deployed.isEmpty() && known != null && mayBeWrongDefault(known, slot, server)) {
                bySlot.remove(slot.slot());
            }
        }
        return server.with(bySlot);
    }

    /** Until Connect has answered, a missing publication or table may only mean that the monitor guessed its name wrongly. */
    private boolean mayBeWrongDefault(PublicationFacts publication, ExpectedSlot slot, ServerFacts server) {
        boolean awaitsConnect = slot.connector().stream()
                .anyMatch(ref -> !sources.cluster(ref.cluster()).hasAnswered());
        SlotRegistration registration = server.registered().get(slot.slot());
        boolean registryConfirmsName =
                registration != null && registration.publication().equals(publication.name());
        boolean guessed = awaitsConnect && slot.declared().isEmpty() && !registryConfirmsName;
        boolean missing =
                publication.oid().isEmpty() || publication.catalog().tables().isEmpty();
        return guessed && missing && server.slots().containsKey(slot.slot());
    }

    /** Returns the slots of each database that was read. */
    Map<String, List<ExpectedSlot>> select(Map<String, Reading<ServerFacts>> servers) {
        Map<String, ServerFacts> read = new LinkedHashMap<>();
        servers.forEach((name, reading) -> reading.value().ifPresent(server -> read.put(name, server)));
        // Two databases can be on one server, whose slots must appear once. Expected slots are taken first.
        Set<String> taken = new HashSet<>();
        Map<String, List<ExpectedSlot>> slots = new LinkedHashMap<>();
        read.forEach((name, server) -> slots.put(name, expected(sources.target(name), server, taken)));
        if (sources.yields() && slots.values().stream().flatMap(List::stream).anyMatch(ExpectedSlot::servesOutbox)) {
            read.forEach((name, server) -> takeMonitored(name, server, taken));
        }
        slots.forEach((name, list) -> addDiscovered(sources.target(name), requireNonNull(read.get(name)), taken, list));
        return slots;
    }

    /** Takes the other slots that have a monitor. That one knows their connectors, and so their remedies. */
    private void takeMonitored(String database, ServerFacts server, Set<String> taken) {
        Map<AdvisoryLock, String> others = new HashMap<>();
        server.allSlots().keySet().forEach(slot -> others.put(AdvisoryLock.monitor(slot), id(server, slot)));
        others.values().removeAll(taken);
        if (!others.isEmpty()) {
            sources.database(database)
                    .heldLocks(List.copyOf(others.keySet()))
                    .value()
                    .orElse(List.of())
                    .forEach(lock -> taken.add(others.get(lock)));
        }
    }

    /** The slots that must exist. */
    private List<ExpectedSlot> expected(DatabaseTarget target, ServerFacts server, Set<String> taken) {
        List<ExpectedSlot> slots = target.slots().stream()
                .filter(slot -> slot.kind() != Kind.ASSUMED || isInUse(slot, server))
                .map(slot -> isPlain(slot, server) ? slot.as(Kind.PLAIN) : slot)
                .toList();
        slots.forEach(slot -> taken.add(id(server, slot.slot())));
        return new ArrayList<>(slots);
    }

    /** Includes the {@code scheduled} slots, given as {@code database/slot}, even if they are missing: their readers need them. */
    private void addDiscovered(DatabaseTarget target, ServerFacts server, Set<String> taken, List<ExpectedSlot> slots) {
        Set<String> names = new LinkedHashSet<>(server.allSlots().keySet());
        String prefix = target.name() + "/";
        scheduled.stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> names.add(key.substring(prefix.length())));
        for (String name : names) {
            if (target.discovers() && taken.add(id(server, name))) {
                slots.add(ExpectedSlot.discovered(target.name(), name));
            }
        }
    }

    /** A primary and its standby have the same system identifier. */
    private static String id(ServerFacts server, String slot) {
        return server.systemIdentifier() + "/" + server.started() + "/" + slot;
    }

    /** Whether the default slot is in use although no readable registry lists it. Its publication outlives a lost slot. */
    private boolean isInUse(ExpectedSlot slot, ServerFacts server) {
        if (identity.ownConnector(slot).stream()
                .anyMatch(found -> found.slotOtherThan(slot.slot()).isEmpty())) {
            return true;
        }
        PublicationFacts facts = server.publications().get(slot.slot());
        if (facts == null || facts.catalog().tables().stream().allMatch(CatalogTable::ofRelay)) {
            return false;
        }
        boolean published = facts.oid().isPresent();
        boolean served = evaluator.hasServedOutbox(slot);
        if (server.inRecovery()) {
            return served;
        }
        return server.slots().containsKey(slot.slot())
                ? published || served
                : published
                        && server.registered().isEmpty()
                        && (served || server.slots().isEmpty());
    }

    /** Whether only the defaults of the configuration connect a slot with an outbox. */
    private boolean isPlain(ExpectedSlot slot, ServerFacts server) {
        PublicationFacts facts = server.publications().get(slot.slot());
        if (facts == null
                || server.registered().containsKey(slot.slot())
                || Shard.of(slot.slot()).base().equals(DEFAULT)
                || !slot.tableId().equals(TableName.parse(DEFAULT))) {
            return false;
        }
        Pipeline pipeline = facts.pipeline();
        List<CatalogTable> tables = facts.catalog().tables();
        if (pipeline.configured()) {
            return pipeline.routers().isEmpty()
                    && tables.stream()
                            .allMatch(table -> pipeline.excludedBy(table.id()).isPresent());
        }
        if (evaluator.hasServedOutbox(slot) || tables.stream().anyMatch(CatalogTable::ofRelay)) {
            return false;
        }
        boolean elsewhere =
                server.allSlots().containsKey(slot.slot()) && !server.slots().containsKey(slot.slot());
        boolean notItsPublication = facts.oid().isEmpty() || server.slots().containsKey(DEFAULT);
        return tables.isEmpty() || (slot.publication().equals(DEFAULT) && (elsewhere || notItsPublication));
    }
}
