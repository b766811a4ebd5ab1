package io.outboxcdc.devcli.demo;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Notices when nothing arrives of what was written. For one thread. */
final class DeliveryWatch {

    /** Enough for the restart of a worker, whose group may wait for it. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Supplier<String> whereToLook;
    private final Consumer<String> told;
    private long waitingSinceNanos;
    private boolean silent;
    private boolean silenceIsTold;

    /** @param whereToLook is asked when there is something to tell */
    DeliveryWatch(Supplier<String> whereToLook, Consumer<String> told, long nowNanos) {
        this.whereToLook = whereToLook;
        this.told = told;
        this.waitingSinceNanos = nowNanos;
    }

    /**
     * Whether something has been waited for too long, with nothing arriving.
     *
     * @param outstanding events that were committed and have not arrived
     * @param lastArrivalNanos when the last event arrived
     */
    boolean isSilent(long outstanding, long lastArrivalNanos, long nowNanos) {
        if (outstanding == 0) {
            waitingSinceNanos = nowNanos;
        } else if (lastArrivalNanos - waitingSinceNanos > 0) {
            waitingSinceNanos = lastArrivalNanos;
        }
        silent = nowNanos - waitingSinceNanos > PATIENCE.toNanos();
        return silent;
    }

    /** Tells once that a silence has begun, and once that it is over. */
    void tell(long outstanding) {
        if (silent && !silenceIsTold) {
            told.accept("Nothing has arrived for " + PATIENCE.toSeconds() + " s; " + outstanding
                    + " events are pending. " + whereToLook.get());
        } else if (!silent && silenceIsTold) {
            told.accept("Delivery has resumed.");
        }
        silenceIsTold = silent;
    }
}
