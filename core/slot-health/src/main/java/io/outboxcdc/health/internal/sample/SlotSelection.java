package io.outboxcdc.health.internal.sample;

import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.Kind;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.health.internal.state.PublicationFacts;
import io.outboxcdc.health.internal.state.ServerFacts;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Decides which slots each database of one sample watches, and which of them serve an outbox. */
final class SlotSelection {

    private static final String DEFAULT = "outbox";

    private final Predicate<ExpectedSlot> hasServedOutbox;
    private final Function<ExpectedSlot, Optional<ConnectorFacts>> connector;

    /** Two configured databases can be on one server, whose slots must appear once. */
    private final Set<String> taken = new HashSet<>();

    SlotSelection(Predicate<ExpectedSlot> hasServedOutbox, Function<ExpectedSlot, Optional<ConnectorFacts>> connector) {
        this.hasServedOutbox = hasServedOutbox;
        this.connector = connector;
    }

    /** The slots that must exist. Call this for every database before {@link #discovered}. */
    List<ExpectedSlot> expected(DatabaseTarget target, ServerFacts server) {
        List<ExpectedSlot> slots = target.slots().stream()
                .filter(slot -> slot.kind() != Kind.ASSUMED || isInUse(slot, server))
                .map(slot -> isPlain(slot, server) ? slot.as(Kind.PLAIN) : slot)
                .toList();
        slots.forEach(slot -> taken.add(id(server, slot.slot())));
        return slots;
    }

    /** Includes the {@code scheduled} slots, given as {@code database/slot}, even if they are missing: their readers need them. */
    List<ExpectedSlot> discovered(DatabaseTarget target, ServerFacts server, Set<String> scheduled) {
        Set<String> names = new LinkedHashSet<>(server.allSlots().keySet());
        String prefix = target.name() + "/";
        scheduled.stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> names.add(key.substring(prefix.length())));
        List<ExpectedSlot> slots = new ArrayList<>();
        for (String name : names) {
            if (target.discovers() && taken.add(id(server, name))) {
                slots.add(ExpectedSlot.discovered(target.name(), name));
            }
        }
        return slots;
    }

    /** A primary and its standby have the same system identifier. */
    private static String id(ServerFacts server, String slot) {
        return server.systemIdentifier() + "/" + server.started() + "/" + slot;
    }

    /** Whether the default slot is in use although no readable registry lists it. Its publication outlives a lost slot. */
    private boolean isInUse(ExpectedSlot slot, ServerFacts server) {
        if (connector
                .apply(slot)
                .filter(found -> found.slotOtherThan(slot.slot()).isEmpty())
                .isPresent()) {
            return true;
        }
        PublicationFacts facts = server.publications().get(slot.slot());
        if (facts == null || facts.catalog().tables().stream().allMatch(CatalogTable::ofRelay)) {
            return false;
        }
        boolean published = facts.oid().isPresent();
        boolean served = hasServedOutbox.test(slot);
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
                || !slot.tableId().equals(TableId.parse(DEFAULT))) {
            return false;
        }
        Pipeline pipeline = facts.pipeline();
        List<CatalogTable> tables = facts.catalog().tables();
        if (pipeline.configured()) {
            return pipeline.routers().isEmpty()
                    && tables.stream()
                            .allMatch(table -> pipeline.excludedBy(table.id()).isPresent());
        }
        if (hasServedOutbox.test(slot) || tables.stream().anyMatch(CatalogTable::ofRelay)) {
            return false;
        }
        boolean elsewhere =
                server.allSlots().containsKey(slot.slot()) && !server.slots().containsKey(slot.slot());
        boolean notItsPublication = facts.oid().isEmpty() || server.slots().containsKey(DEFAULT);
        return tables.isEmpty() || (slot.publication().equals(DEFAULT) && (elsewhere || notItsPublication));
    }
}
