package io.outboxcdc.it.inbox;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.it.faults.FaultTable;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Events are written, published and handled while consumers and whoever publishes are killed. The writer's count is the judge.
 *
 * @param logs a folder for those of the consumers
 */
record Ordeal(InboxStack stack, Path logs) {

    private static final Duration LATER = Duration.ofMinutes(5);
    private static final int KEYS = 20;

    /** How far the writer may be ahead: it is faster than consumers that fail now and then. */
    private static final int MOST_WAITING = 10_000;

    /** 500 events a second. */
    private static final long ROUND_MILLIS = 40;

    /** Whoever brings the events from the outbox to Kafka. */
    interface Publisher {

        /** As the table of faults calls it. */
        String name();

        /** Kills it, or one of its instances, and starts it again. */
        void killAndStart(Random random) throws Exception;

        /** Fails when it cannot go on, so that nobody need wait for events. */
        void awaitRunning() throws Exception;
    }

    private interface Kill {
        void happen(Random random) throws Exception;
    }

    /** Both kinds of consumer read the same events, each by two processes. Every event has one effect, in order. */
    void undergo(String type, Duration length, Duration longestPause, Publisher publisher) throws Exception {
        long seed = Long.getLong("outbox.faults.seed", 1);
        System.out.printf("inbox: %s, seed %d%n", type, seed);
        List<String> names = List.of(type + "-handled", type + "-stored");
        List<ConsumerProcess> consumers = new ArrayList<>();
        ExecutorService killers = Executors.newFixedThreadPool(2);
        try {
            for (String name : names) {
                String storeFirst = Boolean.toString(name.endsWith("stored"));
                for (int i = 0; i < 2; i++) {
                    consumers.add(ConsumerProcess.start(
                            stack,
                            name,
                            "outbox.event." + type,
                            logs.resolve(name + i + ".log"),
                            Map.of("FAILURES", "0.002", "STORE_FIRST", storeFirst)));
                }
            }
            long end = System.nanoTime() + length.toNanos();
            Future<Integer> consumersKilled = killers.submit(() -> overAndOver(
                    names,
                    new Random(seed),
                    end,
                    Duration.ofSeconds(12),
                    random -> consumers.get(random.nextInt(consumers.size())).killAndRestart()));
            Future<Integer> publishersKilled = killers.submit(
                    () -> overAndOver(names, new Random(~seed), end, longestPause, publisher::killAndStart));
            int rounds = 0;
            while (System.nanoTime() < end) {
                writeRound(type, ++rounds);
                Thread.sleep(ROUND_MILLIS);
                if (rounds % 100 == 0) {
                    awaitEffects(names, (long) rounds * KEYS - MOST_WAITING, seed);
                }
            }
            long events = (long) rounds * KEYS;
            int faults = consumersKilled.get() + publishersKilled.get();
            publisher.awaitRunning();
            awaitEffects(names, events, seed);
            for (String name : names) {
                await().atMost(LATER).until(() -> stack.waiting(name).isEmpty());
                assertThat(stack.effects(name)).as("%s, seed %d", name, seed).isEqualTo(events);
                assertThat(stack.keysOutOfOrder(name))
                        .as("%s, seed %d", name, seed)
                        .isEmpty();
            }
            FaultTable.add(
                    "consumers and %s SIGKILL for %d s".formatted(publisher.name(), length.toSeconds()),
                    "inbox",
                    new Verdict(events, 0, 0, 0, 0, 0),
                    faults);
        } finally {
            killers.shutdownNow();
            consumers.forEach(ConsumerProcess::close);
        }
    }

    /**
     * Kills until the end, with random pauses, and returns how often. Where processes start slowly, the next kill waits until
     * the last one is got over: else nobody would ever come up.
     */
    private int overAndOver(List<String> names, Random random, long end, Duration longestPause, Kill kill)
            throws Exception {
        int times = 0;
        for (long rest = end - System.nanoTime(); rest > 0; rest = end - System.nanoTime()) {
            kill.happen(random);
            times++;
            Map<String, Long> before = effects(names);
            TimeUnit.NANOSECONDS.sleep(Math.min(rest, random.nextLong(longestPause.toNanos())));
            while (System.nanoTime() < end && !haveGrown(before, effects(names))) {
                TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
            }
        }
        return times;
    }

    private Map<String, Long> effects(List<String> names) throws SQLException {
        Map<String, Long> effects = new HashMap<>();
        for (String name : names) {
            effects.put(name, stack.effects(name));
        }
        return effects;
    }

    private static boolean haveGrown(Map<String, Long> before, Map<String, Long> now) {
        return before.entrySet().stream()
                .allMatch(effects -> now.getOrDefault(effects.getKey(), 0L) > effects.getValue());
    }

    /** A slow machine takes its time; only one on which nothing happens any more is a fault. */
    private void awaitEffects(List<String> names, long expected, long seed) throws SQLException {
        for (String name : names) {
            awaitEffects(name, expected, seed);
        }
    }

    private void awaitEffects(String name, long expected, long seed) throws SQLException {
        for (long seen = stack.effects(name); seen < expected; seen = stack.effects(name)) {
            long before = seen;
            await("effect " + before + " of " + expected + ", seed " + seed)
                    .atMost(LATER)
                    .until(() -> stack.effects(name) > before);
        }
    }

    /** One event of each key; half of the rounds are rolled back first. */
    private void writeRound(String type, int number) throws SQLException {
        Outbox outbox = Outbox.create();
        List<OutboxEvent> events = IntStream.range(0, KEYS)
                .mapToObj(key ->
                        OutboxEvent.of(type, "k" + key).withEventType("Counted").withPayload(Map.of("n", number)))
                .toList();
        try (Connection connection = stack.pool().getConnection()) {
            connection.setAutoCommit(false);
            if (number % 2 == 0) {
                outbox.append(connection, events);
                connection.rollback();
            }
            outbox.append(connection, events);
            connection.commit();
            connection.setAutoCommit(true);
        }
    }
}
