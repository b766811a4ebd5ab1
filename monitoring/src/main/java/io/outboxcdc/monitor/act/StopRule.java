package io.outboxcdc.monitor.act;

import io.outboxcdc.health.state.Observation;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.RecoveryOption;

import java.util.Set;

/** Whether the connector of a missing or lost slot could create a new one, and skip events. */
final class StopRule {

    /** The modes in which Debezium takes a snapshot although it has an offset. */
    private static final Set<String> COVER_A_GAP = Set.of("always", "when_needed");

    private StopRule() {}

    static boolean couldSkipEvents(Observation sample, ConnectorFacts facts) {
        Pipeline pipeline = facts.pipeline();
        return sample.expected().servesOutbox()
                && !pipeline.usesOutboxConnector()
                && !snapshotCoversGap(pipeline)
                && !isLeftToRecovery(sample, facts);
    }

    private static boolean snapshotCoversGap(Pipeline pipeline) {
        return COVER_A_GAP.contains(pipeline.settings().keyword("snapshot.mode", "initial"))
                && pipeline.routers().stream().noneMatch(Router::dropsSnapshot);
    }

    /**
     * The recovery service would take a stop for an operator's, and wait. There is time for it while the task has failed, or the
     * invalidated slot still occupies the name.
     */
    private static boolean isLeftToRecovery(Observation sample, ConnectorFacts facts) {
        // The monitor sees no service for an own table, but only this option lets one recover it.
        boolean unattended = sample.recoveryService()
                .map(service -> !service.waits() || service.awaitsFailure())
                .orElse(facts.pipeline()
                        .settings()
                        .keyword(RecoveryOption.ROWS_KEPT, "")
                        .equals("true"));
        return unattended && (facts.reported().hasFailed() || sample.slot().isPresent());
    }
}
