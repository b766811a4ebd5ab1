package io.outboxcdc.health.internal.state;

import java.util.Optional;
import java.util.OptionalLong;

/** Urgency by the time left in a forecast. A server with a full WAL disk cannot restart, so every step comes earlier. */
public enum EscalationPolicy {
    /** Investigate today. */
    INVESTIGATE(86_400),
    /** Fix the connector, or limit the slot's WAL. */
    ACT(14_400),
    /** The monitor takes every safe action; the operator must choose between slot and database. */
    EMERGENCY(2_700);

    private final double seconds;

    EscalationPolicy(double seconds) {
        this.seconds = seconds;
    }

    /** The level applies when less time than this is left. */
    public double seconds() {
        return seconds;
    }

    public boolean isReached(Forecast forecast) {
        return forecast.first().map(event -> event.seconds() < seconds).orElse(false);
    }

    /** The WAL limit that would protect the database; empty unless one is urgently needed. */
    public static Optional<String> limitAdvice(ServerFacts server, double secondsToFullDisk) {
        if (secondsToFullDisk >= ACT.seconds || !server.isHeldBySlots()) {
            return Optional.empty();
        }
        OptionalLong advised = WalAllowance.advised(server);
        if (advised.isEmpty()) {
            return Optional.empty();
        }
        boolean losesSlot = server.heldBytes() > advised.getAsLong();
        return Optional.of("To protect the database at the expense of its slots: "
                + WalAllowance.statement(advised.getAsLong()) + "; "
                + (losesSlot
                        ? "a slot that holds more, as one does now, is lost at the next checkpoint"
                        : "a slot is lost only when it holds more")
                + ", and its events must then be replayed from the outbox.");
    }
}
