package io.outboxcdc.it.monitor.simulation;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** One seeded day of one slot. Every other day has a fault, which lasts until the day ends or the slot is lost. */
final class Day {

    static final int SECONDS = 86_400;

    enum Fault {
        NONE,
        /** The client disconnects. */
        STOP,
        /** The client stays connected, but stops reading. */
        BLOCKED,
        /** The client reads on into its buffers, but delivers nothing. */
        SILENT,
        SLOW,
        TRANSACTION
    }

    private record Period(int from, int until, double bytesPerSecond) {}

    final Client client;

    /** Whether the server has no WAL limit. {@code limit} is then the size of its disk, which the monitor does not know. */
    final boolean blind;

    final long limit;
    final Fault fault;
    final int faultAt;

    private final SplittableRandom random;
    private final BitSet eventful = new BitSet();
    private final double baseRate;
    private final List<Period> batches;
    private final List<Period> transactions;
    private final List<Period> reconnects;
    private final List<Period> monitorRestarts;

    Day(int seed) {
        random = new SplittableRandom(seed).split();
        client = List.of(Client.values()).get(seed / 2 % Client.values().length);
        blind = seed % 3 == 2;
        limit = List.of(blind ? 5 : 2, 10, 50).get(random.nextInt(3)) * Sample.GB;
        baseRate = 0.02 * Math.pow(100, random.nextDouble()) * Sample.MB;
        batches = periods(4, 120, 2400);
        transactions = periods(3, 30, 900);
        reconnects = periods(3, 5, 30);
        monitorRestarts = periods(6, 5, 60);
        fault = seed % 2 == 0 ? Fault.NONE : List.of(Fault.values()).get(random.nextInt(1, Fault.values().length));
        // Faults are likelier under load.
        int during = batches.get(0).from + random.nextInt(300);
        faultAt = fault == Fault.NONE
                ? SECONDS
                : random.nextInt(3) == 0 ? during : random.nextInt(SECONDS / 2, SECONDS - 3600);
        Stream.of(batches, transactions, reconnects, monitorRestarts, List.of(new Period(faultAt, faultAt + 900, 0)))
                .flatMap(List::stream)
                .forEach(period -> eventful.set(Math.max(0, period.from - 90), period.until + 180));
    }

    /** A sample every five seconds. The slot counts as lost as soon as it passes the limit, without waiting for a checkpoint. */
    List<Sample> trace() {
        List<Sample> samples = new ArrayList<>();
        SlotModel slot = new SlotModel();
        long slowSpeed = (long) (rate(faultAt) * random.nextDouble(0.2, 0.9));
        int flushAt = random.nextInt(client.flushSeconds);
        long events = 0;
        boolean waiting = false;
        for (int second = 0; second < SECONDS; second++) {
            Fault now = second >= faultAt ? fault : Fault.NONE;
            slot.write(
                    second,
                    (long) (rate(second) * random.nextDouble(0.7, 1.3)),
                    now == Fault.TRANSACTION || sum(transactions, second) > 0);
            if (client != Client.QUIET || random.nextInt(600) == 0) {
                events++;
                waiting = true;
            }
            if (now == Fault.STOP || sum(reconnects, second) > 0) {
                slot.disconnect();
                flushAt = second + client.flushSeconds;
            } else {
                slot.read(
                        now == Fault.BLOCKED ? 0 : now == Fault.SLOW ? slowSpeed : 100 * Sample.MB,
                        waiting && now != Fault.SILENT);
                waiting = false;
            }
            if (second >= flushAt) {
                slot.flush();
                flushAt = second + client.flushSeconds;
            }
            if (second % 5 == 0) {
                samples.add(slot.sample(second, events));
                if (samples.get(samples.size() - 1).retained() >= limit) {
                    break;
                }
            }
        }
        return samples;
    }

    double rate(int second) {
        return baseRate * (1 - 0.7 * Math.cos(2 * Math.PI * second / SECONDS)) + sum(batches, second);
    }

    boolean isMonitorDown(int second) {
        return sum(monitorRestarts, second) > 0;
    }

    /** A slot releases the WAL of a transaction within two offset flushes. */
    boolean hadTransactionBefore(int second) {
        return transactions.stream().anyMatch(period -> second >= period.from && second < period.until + 120);
    }

    /** Whether nothing but the daily cycle has happened for some minutes, or will in the next 90 s. */
    boolean isUneventful(int second) {
        return !eventful.get(second);
    }

    /** When the last batch job before this time began; 0 if none did. */
    int lastSurgeBefore(int second) {
        return batches.stream()
                .mapToInt(Period::from)
                .filter(from -> from < second)
                .max()
                .orElse(0);
    }

    /** Whether no batch job begins or ends, and nothing restarts. */
    boolean isSteady(int from, int until) {
        return Stream.of(batches, reconnects, monitorRestarts)
                        .flatMap(List::stream)
                        .flatMap(period -> Stream.of(period.from, period.until))
                        .noneMatch(edge -> edge >= from && edge <= until)
                && !isMonitorDown(until);
    }

    private List<Period> periods(int most, int shortest, int longest) {
        return random.ints(random.nextInt(most) + 1, 0, SECONDS)
                .mapToObj(from -> new Period(
                        from, from + random.nextInt(shortest, longest), random.nextDouble(1, 10) * Sample.MB))
                .toList();
    }

    private static double sum(List<Period> periods, int second) {
        double sum = 0;
        for (Period period : periods) {
            sum += second >= period.from && second < period.until ? period.bytesPerSecond : 0;
        }
        return sum;
    }
}
