package io.outboxcdc.client.inbox;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The running totals behind {@link InboxCounts}, and the current gaps. Thread-safe. */
final class Counters {

    final LongAdder handled = new LongAdder();
    final LongAdder repeats = new LongAdder();
    final LongAdder stored = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder parked = new LongAdder();
    final LongAdder deadLetters = new LongAdder();
    final LongAdder databaseTroubles = new LongAdder();
    final LongAdder withoutId = new LongAdder();
    final Set<InboxGap> gaps = ConcurrentHashMap.newKeySet();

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
