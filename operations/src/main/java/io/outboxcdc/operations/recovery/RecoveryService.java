package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.SlotWatcher.State;
import io.outboxcdc.operations.recovery.SlotWatcher.Update;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Watches a connector or all its shards, one after the other, and outlasts any failure. Reports only changes. Not thread-safe. */
public final class RecoveryService implements AutoCloseable {
    private final Choice choice;
    private final BiFunction<SlotConnector, String, RecoveryTarget> targets;
    private final Function<Consumer<Update>, SlotWatcher> newWatcher;
    private final BiConsumer<String, Update> listener;
    private final Map<String, SlotWatcher> watchers = new HashMap<>();
    private final Map<String, Update> reported = new HashMap<>();
    private final Map<String, String> slotsByConnector = new HashMap<>();
    private final Map<String, ServiceReport> reportsBySlot = new ConcurrentHashMap<>();
    private @Nullable Presence presence;

    /** Decides before each check which pipeline the service may change. */
    @FunctionalInterface
    public interface Choice {
        /** If there is none, it tells {@code waiting} the likeliest connector and the reason. */
        Optional<SlotConnector> pipeline(BiConsumer<String, Update> waiting);
    }

    /** {@code targets} takes the pipeline and the name of one of its connectors, and {@code listener} takes such a name. */
    public RecoveryService(
            Choice choice,
            BiFunction<SlotConnector, String, RecoveryTarget> targets,
            Function<Consumer<Update>, SlotWatcher> newWatcher,
            BiConsumer<String, Update> listener) {
        this.choice = choice;
        this.targets = targets;
        this.newWatcher = newWatcher;
        this.listener = listener;
    }

    /** Shows that the service watches a slot, before Connect has answered. All its slots are in the same database. */
    public void announce(DatabaseAddress address, String connector, String slot) {
        slotsByConnector.put(connector, slot);
        reportsBySlot.putIfAbsent(slot, ServiceReport.WATCHING);
        if (presence == null) {
            presence = new Presence(address, ServiceReport.RECOVERY, () -> Map.copyOf(reportsBySlot));
        }
    }

    public void checkAll() throws InterruptedException {
        Optional<SlotConnector> pipeline = choice.pipeline(this::reportAlone);
        for (String name : pipeline.map(this::connectors).orElse(List.of())) {
            try {
                RecoveryTarget target = targets.apply(pipeline.orElseThrow(), name);
                announce(target.address(), name, target.slot());
                watchers.computeIfAbsent(name, key -> newWatcher.apply(update -> report(name, update)))
                        .check(target);
            } catch (SQLException e) {
                report(name, new Update(State.RETRYING, "Database: " + SqlErrors.firstLine(e)));
            } catch (RuntimeException e) {
                report(name, new Update(State.RETRYING, Objects.requireNonNullElse(e.getMessage(), e.toString())));
            }
        }
    }

    @Override
    public void close() {
        if (presence != null) {
            presence.close();
        }
    }

    /** Lists the connectors for every check, because resharding replaces them. */
    private List<String> connectors(SlotConnector pipeline) {
        try {
            List<String> names = pipeline.client().withShards(pipeline.name());
            // Checking a connector that does not exist reports that.
            List<String> checked = names.isEmpty() ? List.of(pipeline.name()) : names;
            reported.keySet().retainAll(checked);
            return checked;
        } catch (ConnectRestException e) {
            reportAlone(pipeline.name(), new Update(State.RETRYING, String.valueOf(e.getMessage())));
            return List.of();
        }
    }

    private void reportAlone(String pipeline, Update update) {
        reported.keySet().retainAll(List.of(pipeline));
        report(pipeline, update);
    }

    private void report(String connector, Update update) {
        ServiceReport report = switch (update.state()) {
            case RECOVERING -> new ServiceReport(ServiceReport.Activity.RECOVERING, "");
            case WAITING, RETRYING -> new ServiceReport(ServiceReport.Activity.WAITING, update.message());
            case STREAMING, RECOVERED, INCOMPLETE -> ServiceReport.WATCHING;
        };
        // An update about no known connector, such as that Connect is unavailable, concerns every slot.
        reportsBySlot.replaceAll(
                (slot, earlier) -> slot.equals(slotsByConnector.getOrDefault(connector, slot)) ? report : earlier);
        if (!update.equals(reported.put(connector, update))) {
            listener.accept(connector, update);
        }
    }
}
