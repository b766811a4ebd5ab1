package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.SlotWatcher.State;
import io.outboxcdc.operations.recovery.SlotWatcher.Update;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.binding.PipelineChoice;
import io.outboxcdc.pipeline.binding.Standing;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.operation.OperationException;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Chooses the recovery service's pipeline before each check, and again before each change. */
public final class UnattendedChoice implements RecoveryService.Choice {
    private final ConnectTarget cluster;
    private final Supplier<PipelineChoice> finder;

    public UnattendedChoice(ConnectTarget cluster, Supplier<PipelineChoice> finder) {
        this.cluster = cluster;
        this.finder = finder;
    }

    @Override
    public Optional<SlotConnector> pipeline(BiConsumer<String, Update> waiting) {
        PipelineChoice choice;
        try {
            choice = finder.get();
        } catch (RuntimeException e) {
            // The service must outlast whatever another team deploys.
            waiting.accept(ConnectorSearch.DEFAULT, new Update(State.RETRYING, "Cannot choose a connector: " + e));
            return Optional.empty();
        }
        if (choice.standing().permits(Access.UNATTENDED)) {
            return Optional.of(SlotConnector.of(cluster, choice.name(), choice.demand(), () -> confirm(choice)));
        }
        boolean outage = choice.standing() == Standing.UNCHECKED || choice.standing() == Standing.GUESSED;
        waiting.accept(choice.name(), new Update(outage ? State.RETRYING : State.WAITING, choice.doubt()));
        return Optional.empty();
    }

    /** A plan can take minutes, and holds only for the connector and the worker's answer that it was made with. */
    private void confirm(PipelineChoice planned) {
        PipelineChoice now = finder.get();
        if (!now.standing().permits(Access.UNATTENDED)
                || !now.name().equals(planned.name())
                || now.demand().compareTo(planned.demand()) > 0) {
            throw new OperationException("Connector " + planned.name() + " is no longer confirmed. " + now.doubt());
        }
    }
}
