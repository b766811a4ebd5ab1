package io.outboxcdc.router.internal.connector.delivery;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the writes to each topic that Kafka has not answered yet. Thread-safe. */
final class PendingWrites {

    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Set<String> created = ConcurrentHashMap.newKeySet();

    static final class Counter {

        private final AtomicLong started = new AtomicLong();
        private final AtomicLong finished = new AtomicLong();
        private long finishedAtLastCheck = -1;

        void finish() {
            finished.incrementAndGet();
        }
    }

    Counter start(String topic) {
        Counter counter = counters.computeIfAbsent(topic, unused -> new Counter());
        counter.started.incrementAndGet();
        return counter;
    }

    long answered() {
        return counters.values().stream()
                .mapToLong(counter -> counter.finished.get())
                .sum();
    }

    boolean hasAnswered(String topic) {
        Counter counter = counters.get(topic);
        return counter != null && counter.finished.get() > 0;
    }

    void created(String topic) {
        created.add(topic);
    }

    /** Whether the task has created the topic, and Kafka has answered no write to it yet. */
    boolean isNew(String topic) {
        return created.contains(topic) && !hasAnswered(topic);
    }

    Set<String> topics() {
        return Set.copyOf(counters.keySet());
    }

    List<String> unanswered() {
        return counters.entrySet().stream()
                .filter(topic -> topic.getValue().started.get()
                        > topic.getValue().finished.get())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The topics that had a write pending at the previous call and have answered none since. */
    synchronized Set<String> stalled() {
        Set<String> stalled = new TreeSet<>();
        counters.forEach((topic, counter) -> {
            long finished = counter.finished.get();
            boolean pending = counter.started.get() > finished;
            if (pending && finished == counter.finishedAtLastCheck) {
                stalled.add(topic);
            }
            counter.finishedAtLastCheck = pending ? finished : -1;
        });
        return stalled;
    }
}
