package io.outboxcdc.it.faults;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** From the begin of a fault until an event arrives whose COMMIT was sent after the fault's end. Thread-safe. */
public final class FlowWatch {

    private final Set<UUID> sentSince = new HashSet<>();
    private boolean waiting;
    private long faultAt = System.nanoTime();
    private Optional<Duration> recovery = Optional.empty();

    synchronized void faultBegins() {
        waiting = false;
        recovery = Optional.empty();
        sentSince.clear();
        faultAt = System.nanoTime();
    }

    synchronized void faultIsOver() {
        waiting = true;
    }

    synchronized void commitIsSent(Collection<UUID> ids) {
        if (waiting) {
            sentSince.addAll(ids);
        }
    }

    synchronized void arrived(UUID id) {
        if (recovery.isEmpty() && sentSince.contains(id)) {
            recovery = Optional.of(Duration.ofNanos(System.nanoTime() - faultAt));
            waiting = false;
        }
    }

    /** Empty as long as nothing flows. */
    synchronized Optional<Duration> recovery() {
        return recovery;
    }
}
