package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;

import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.STEP;

/** Diagnoses a slot that blocks VACUUM, whether or not it is watched. */
record VacuumDetails(HealthSample healthSample) {

    /** Empty for any other rule, and if the slot is gone. */
    Optional<Diagnosis> of(AlertRule rule, Map<String, String> labels, boolean ended) {
        String slot = labels.getOrDefault("slot", "");
        return healthSample
                .database(labels.get("database"))
                .filter(any -> rule.metrics().contains(Metric.OLDEST_XMIN_AGE_TRANSACTIONS))
                .flatMap(DatabaseStatus::lastKnown)
                .flatMap(server -> server.harms().horizon(slot))
                .map(horizon -> ended
                        ? Diagnosis.of(FINDING, "The slot's oldest xmin is now " + horizon.age() + " transactions old.")
                        : found(horizon, healthSample.slot(labels.get("database"), slot)));
    }

    /** If a logical slot's client has stopped, its state has the better step. A standby's problem is on the standby. */
    private static Diagnosis found(VacuumHorizon horizon, Optional<SlotStatus> watched) {
        Diagnosis cause = Diagnosis.of(CAUSE, horizon.cause());
        return watched.filter(slot -> horizon.logical() && slot.finding().state() != SlotState.OK)
                .map(slot -> cause.with(FINDING, slot.finding().describe()).and(SlotDetails.stateSteps(slot)))
                .filter(explained -> explained.first(STEP).isPresent())
                .orElse(cause.with(STEP, horizon.step()).with(STEP, horizon.lastResort()));
    }
}
