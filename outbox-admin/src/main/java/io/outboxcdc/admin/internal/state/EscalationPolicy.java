package io.outboxcdc.admin.internal.state;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * What is done, and by whom, the nearer a bad end of a forecast comes. A database whose WAL fills the disk stops and does not
 * start again, so everything has to happen before.
 */
public enum EscalationPolicy {
    /** Somebody should look today. */
    LOOK(86_400),
    /** Somebody has to act: mend the reader, or limit what the slot may hold. */
    ACT(14_400),
    /** The monitor does all that it may, and somebody has to choose between slot and database. */
    EMERGENCY(2_700);

    private final double seconds;

    EscalationPolicy(double seconds) {
        this.seconds = seconds;
    }

    /** The rung is reached when less than this is left. */
    public double seconds() {
        return seconds;
    }

    /** Whether the rung is reached. */
    public boolean isReached(Forecast forecast) {
        return forecast.first().map(event -> event.seconds() < seconds).orElse(false);
    }

    /** How a person keeps the database up whatever becomes of the slot; empty while there is time, or a limit that does. */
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
