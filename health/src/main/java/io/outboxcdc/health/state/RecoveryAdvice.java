package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.time.Duration;
import java.util.Optional;

/** The step for a slot that needs a recovery. It keeps an operator from starting one that is under way, or awaiting one that will refuse. */
public final class RecoveryAdvice {

    /** A shorter transaction does not delay a recovery noticeably. */
    private static final Duration DELAYS = Duration.ofSeconds(30);

    private RecoveryAdvice() {}

    /** Returns {@code manual}, unless a service or another operator is attending to the slot, or rows were deleted. */
    public static String or(String manual, Observation sample) {
        if (sample.server().value().filter(ServerFacts::inRecovery).isPresent()) {
            return "A slot cannot be recovered on a standby. Point the monitor and outboxctl at the primary, and check the slot there.";
        }
        if (needsConsent(sample)) {
            return "No recovery runs unattended, because "
                    + Steps.inline(sample.deletion().orElseThrow())
                    + ". To replay the remaining events, run outboxctl slot recover "
                    + sample.expected().slot() + " --accept-loss.";
        }
        if (sample.reported().isHalted() && !isRunning(sample)) {
            // A service leaves a connector alone that an operator has stopped or paused.
            return manual;
        }
        Optional<String> unattended = service(sample).map(service -> switch (service.activity()) {
            case RECOVERING -> "Wait for the unattended recovery, which is running.";
            case WATCHING ->
                "Wait for the unattended recovery, which watches this slot. Read its log if events do not flow within five minutes.";
            case WAITING -> "The unattended recovery continues once the reason in its log is removed.";
        });
        return delay(sample)
                .or(() -> unattended)
                .orElse(isRunning(sample) ? "Wait for the recovery that is running." : manual);
    }

    /** The advice for a stopped or paused connector. Resuming first could deliver new events ahead of the missing ones. */
    static Optional<String> beforeResume(Observation sample) {
        if (!sample.isReplayPending() || !sample.reported().isHalted()) {
            return Optional.empty();
        }
        return Optional.of(
                isRunning(sample)
                        ? delay(sample).orElse("Wait for the running recovery, and leave the connector stopped.")
                        : "A replay is pending. Run outboxctl slot recover before you resume the connector.");
    }

    /** Why the recovery needs an operator, in words that stay the same while the reason does. */
    public static Optional<String> obstacle(Observation sample) {
        return needsConsent(sample)
                ? Optional.of("rows were deleted")
                : delay(sample).map(_ -> "an open transaction").or(() -> whyServiceWaits(sample));
    }

    /** Empty after a deletion, whose own advice has the command. */
    public static Optional<String> whyServiceWaits(Observation sample) {
        return service(sample)
                .filter(report -> report.waits() && !needsConsent(sample))
                .map(ServiceReport::reason);
    }

    private static boolean needsConsent(Observation sample) {
        return sample.deletion().isPresent() && !isRunning(sample);
    }

    /** A recovery waits for the open write transactions before it creates the slot, and so does the creation. */
    private static Optional<String> delay(Observation sample) {
        boolean awaitsSlot = sample.hasLostPosition()
                || sample.slot().flatMap(SlotFacts::confirmed).isEmpty();
        return sample.server().value().filter(_ -> awaitsSlot && isRunning(sample)).stream()
                .flatMap(server -> server.writers().stream())
                .filter(writer -> writer.seconds() >= DELAYS.toSeconds()
                        && !writer.owner().matches("user \\S*outbox_recovery,.*"))
                .findFirst()
                .map(writer ->
                        "The running recovery must wait for " + writer.describe() + ". Ask its owner to finish it.");
    }

    private static boolean isRunning(Observation sample) {
        return sample.registration().filter(SlotRegistration::recovering).isPresent()
                || service(sample)
                        .filter(report -> report.activity() == ServiceReport.Activity.RECOVERING)
                        .isPresent();
    }

    /** A service still gives its last reason to wait until its next check. */
    private static Optional<ServiceReport> service(Observation sample) {
        return sample.recoveryService().map(report -> {
            boolean outdated = (report.awaitsFailure() && sample.failure().isPresent())
                    || (report.foundSlotIntact() && sample.slot().isEmpty());
            return outdated ? ServiceReport.WATCHING : report;
        });
    }
}
