package io.outboxcdc.it.monitor.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * How PostgreSQL advances a logical slot. The server logs a restart point about every 20 s. The slot takes the next one that it decodes
 * as its only candidate, and moves there when the client has confirmed it.
 */
final class SlotModel {

    private record RestartPoint(long position, long restart) {}

    private final Deque<RestartPoint> undecoded = new ArrayDeque<>();
    private Optional<RestartPoint> candidate = Optional.empty();
    private long head = Sample.GB;
    private long sent = head;
    private long delivered = head;
    private long confirmed = head;
    private long restart = head;
    private long transactionStart;
    private int transactionSeconds;
    private int pid = 1;
    private boolean connected = true;

    void write(int second, long bytes, boolean transactionOpen) {
        transactionSeconds = transactionOpen ? transactionSeconds + 1 : 0;
        head += bytes;
        if (transactionSeconds <= 1) {
            transactionStart = head;
        }
        if (second % 20 == 0) {
            undecoded.add(new RestartPoint(head, transactionStart));
        }
    }

    /** A slot on the same server, whose client has confirmed everything. */
    SlotModel caughtUpCopy() {
        SlotModel copy = new SlotModel();
        copy.head = head;
        copy.sent = head;
        copy.delivered = head;
        copy.confirmed = head;
        copy.restart = head;
        return copy;
    }

    void disconnect() {
        connected = false;
    }

    /** Sends up to so many bytes, which reach Kafka if {@code delivers}. */
    void read(long bytes, boolean delivers) {
        pid += connected ? 0 : 1;
        connected = true;
        sent += Math.min(bytes, head - sent);
        while (!undecoded.isEmpty() && undecoded.getFirst().position <= sent) {
            Optional<RestartPoint> point = Optional.of(undecoded.removeFirst());
            candidate = candidate.or(() -> point);
        }
        if (delivers) {
            delivered = sent;
        }
    }

    void flush() {
        confirmed = delivered;
        if (candidate.isPresent() && candidate.get().position <= confirmed) {
            restart = candidate.get().restart;
            candidate = Optional.empty();
        }
    }

    Sample sample(int second, long events) {
        return new Sample(second, head, restart, confirmed, sent, connected ? pid : 0, transactionSeconds, events);
    }
}
