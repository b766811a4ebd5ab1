package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.util.Optional;

/** Keeps an operator from starting a recovery that is already under way. */
public final class RecoveryAdvice {

    private RecoveryAdvice() {}

    public static Optional<ServiceReport> service(Observation sample) {
        return sample.recoveryService().map(report -> isOutdated(report, sample) ? ServiceReport.WATCHING : report);
    }

    /** A service still gives its last reason to wait until its next check. */
    private static boolean isOutdated(ServiceReport report, Observation sample) {
        return (report.awaitsFailure() && sample.failure().isPresent())
                || (report.foundSlotIntact() && sample.slot().isEmpty());
    }

    /** The step for a slot that needs a recovery: {@code manual}, unless a service or another operator is attending to it. */
    public static String or(String manual, Observation sample) {
        if (sample.server().value().filter(ServerFacts::inRecovery).isPresent()) {
            return "A slot cannot be recovered on a standby. Point the monitor and outboxctl at the primary, and check the slot there.";
        }
        boolean running =
                sample.registration().filter(SlotRegistration::recovering).isPresent();
        return service(sample)
                .map(service -> switch (service.activity()) {
                    case RECOVERING -> "Wait for the unattended recovery, which is running.";
                    case WATCHING ->
                        "Wait for the unattended recovery, which watches this slot. Read its log if events do not flow within five minutes.";
                    case WAITING -> "The unattended recovery continues once the reason in its log is removed.";
                })
                .orElse(running ? "Wait for the recovery that is running." : manual);
    }
}
