package io.outboxcdc.monitor.discovery;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.model.ExpectedSlot.Kind;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The slots to watch, given what was discovered.
 *
 * @param assumed the default slot of the configuration, whose options apply to all
 * @param namesConnector whether the user named that slot's connector
 */
record DiscoveredSlots(ExpectedSlot assumed, boolean namesConnector, String cluster) {

    List<ExpectedSlot> of(Discovered discovered) {
        List<Binding> bindings = discovered.bindings().watched();
        List<ExpectedSlot> slots = new ArrayList<>();
        boolean replaced = assumed.kind() == Kind.ASSUMED
                ? !bindings.isEmpty()
                : bindings.stream().anyMatch(this::isDefault);
        if (!replaced) {
            boolean awaited = namesConnector || !discovered.bindings().defaultTaken();
            slots.add(new ExpectedSlot(
                    assumed.database(),
                    assumed.slot(),
                    assumed.publication(),
                    assumed.table(),
                    assumed.connector().filter(any -> awaited),
                    assumed.failoverRequired(),
                    assumed.declared(),
                    assumed.accepted(),
                    assumed.kind()));
        }
        bindings.forEach(binding -> slots.add(
                slot(binding, Optional.ofNullable(discovered.pipelines().get(binding.connector())))));
        return slots;
    }

    /** What a monitor must be restarted for if it changes. Its samples follow all other changes. */
    static List<List<Object>> essentials(List<ExpectedSlot> slots) {
        return slots.stream()
                .map(slot -> List.<Object>of(slot.key(), slot.connector(), slot.servesOutbox()))
                .toList();
    }

    private boolean isDefault(Binding binding) {
        String name = assumed.connector().map(ConnectorRef::name).orElse("");
        return Shard.of(binding.slot()).base().equals(assumed.slot())
                || binding.connector().equals(name)
                || Shard.of(binding.connector()).base().equals(name);
    }

    private ExpectedSlot slot(Binding binding, Optional<Pipeline> pipeline) {
        boolean isDefaultSlot = Shard.of(binding.slot()).base().equals(assumed.slot());
        // With neither a configuration nor a table, the checks of an outbox would be applied to another pipeline's
        // table.
        boolean checkable =
                pipeline.isPresent() || isDefaultSlot || !binding.table().isEmpty();
        return new ExpectedSlot(
                assumed.database(),
                binding.slot(),
                binding.publication(),
                pipeline.isPresent() || binding.table().isEmpty() ? assumed.table() : binding.table(),
                Optional.of(new ConnectorRef(cluster, binding.connector())),
                assumed.failoverRequired(),
                pipeline.or(
                        () -> assumed.declared().filter(any -> binding.slot().equals(assumed.slot()))),
                assumed.accepted(),
                checkable ? Kind.OUTBOX : Kind.PLAIN);
    }
}
