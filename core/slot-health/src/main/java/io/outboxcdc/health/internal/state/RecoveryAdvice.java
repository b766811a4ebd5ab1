package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.SlotRegistration;

/** Keeps an operator from starting a recovery that is already under way. */
public final class RecoveryAdvice {

    private RecoveryAdvice() {}

    /** The step for a slot that needs a recovery: {@code manual}, unless a service or another operator is attending to it. */
    public static String or(String manual, Observation sample) {
        boolean running =
                sample.registration().filter(SlotRegistration::recovering).isPresent();
        return sample.recoveryService()
                .map(service -> switch (service.activity()) {
                    case RECOVERING -> "Wait for the recovery service, which is recovering the slot.";
                    case WATCHING ->
                        "Wait for the recovery service, which watches this slot. Read its log if events do not flow within five minutes.";
                    case WAITING -> "The recovery service continues once the reason in its log is removed.";
                })
                .orElse(running ? "Wait for the recovery that is running." : manual);
    }
}
