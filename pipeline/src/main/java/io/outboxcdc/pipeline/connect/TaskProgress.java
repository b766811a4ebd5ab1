package io.outboxcdc.pipeline.connect;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells a new task's progress from its predecessor's. A starting task confirms the offset that the previous one stored, so the
 * slot advances even if the new task fails on its first record. Not thread-safe.
 */
final class TaskProgress {

    private final Supplier<Optional<?>> position;
    private final Supplier<Optional<?>> storedOffset;
    private final Optional<?> inherited;

    private Optional<?> latest;
    private int advances;

    /** Create it once the new task runs. {@code storedOffset} is empty if it cannot be read, and may be slow. */
    TaskProgress(Supplier<Optional<?>> position, Supplier<Optional<?>> storedOffset) {
        this.position = position;
        this.storedOffset = storedOffset;
        this.inherited = storedOffset.get();
        this.latest = position.get();
    }

    /** Whether the position has advanced since the last call, to an offset that the new task stored. */
    boolean hasAdvanced() {
        Optional<?> now = position.get();
        if (now.isEmpty() || now.equals(latest)) {
            return false;
        }
        latest = now;
        advances++;
        Optional<?> stored = storedOffset.get();
        // Only the first advance can be to the inherited offset.
        return (stored.isEmpty() || inherited.isEmpty()) ? advances > 1 : !stored.equals(inherited);
    }
}
