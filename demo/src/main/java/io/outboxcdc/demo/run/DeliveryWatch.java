package io.outboxcdc.demo.run;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Detects that committed events have stopped arriving. Not thread-safe. */
final class DeliveryWatch {

    /** Long enough for a worker to restart and rejoin its group. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Supplier<String> diagnosis;
    private final Consumer<String> told;
    private long waitingSinceNanos;
    private boolean silent;
    private boolean silenceIsTold;

    DeliveryWatch(Supplier<String> diagnosis, Consumer<String> told, long nowNanos) {
        this.diagnosis = diagnosis;
        this.told = told;
        this.waitingSinceNanos = nowNanos;
    }

    /** Whether committed events are outstanding, and none has arrived for too long. */
    boolean isSilent(long outstanding, long lastArrivalNanos, long nowNanos) {
        if (outstanding == 0) {
            waitingSinceNanos = nowNanos;
        } else if (lastArrivalNanos - waitingSinceNanos > 0) {
            waitingSinceNanos = lastArrivalNanos;
        }
        silent = nowNanos - waitingSinceNanos > PATIENCE.toNanos();
        return silent;
    }

    /** Reports the start and the end of a stall once. */
    void tell(long outstanding) {
        if (silent && !silenceIsTold) {
            told.accept("Nothing has arrived for " + PATIENCE.toSeconds() + " s; " + outstanding
                    + " events are pending. " + diagnosis.get());
        } else if (!silent && silenceIsTold) {
            told.accept("Delivery has resumed.");
        }
        silenceIsTold = silent;
    }
}
