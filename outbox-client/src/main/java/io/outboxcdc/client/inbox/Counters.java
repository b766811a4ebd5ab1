package io.outboxcdc.client.inbox;

import java.util.concurrent.atomic.LongAdder;

/** The running totals behind {@link InboxCounts}. Thread-safe. */
final class Counters {

    final LongAdder handled = new LongAdder();
    final LongAdder repeats = new LongAdder();
    final LongAdder stored = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder parked = new LongAdder();
    final LongAdder deadLetters = new LongAdder();
    final LongAdder databaseTroubles = new LongAdder();
    final LongAdder withoutId = new LongAdder();

    InboxCounts counts() {
        return new InboxCounts(
                handled.sum(),
                repeats.sum(),
                stored.sum(),
                failures.sum(),
                parked.sum(),
                deadLetters.sum(),
                databaseTroubles.sum(),
                withoutId.sum());
    }
}
