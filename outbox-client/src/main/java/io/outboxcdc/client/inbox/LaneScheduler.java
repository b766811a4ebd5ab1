package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Schedules lanes round-robin, and sizes each batch by the duration of the previous one. Thread-safe. */
final class LaneScheduler {

    private static final int MOST_LANES = 100;
    private static final int MOST_MESSAGES = 500;

    /** How long the handlers of one transaction may take together; a single one takes what it takes. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** With very many keys that wait for their next attempt, a look for new ones takes seconds. */
    private static final long LONG_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int PAUSE_FOR_EACH_LONG_LOOK = 4;

    private final Lanes lanes;
    private final LongSupplier nanoTime;

    /** Few while handlers are slow: so they leave lanes to the other workers. */
    private volatile int fitting = 1;

    private volatile int maxMessages = MOST_MESSAGES;

    private volatile UUID lastLane = DueLanes.BEFORE_ALL;

    /** When the next look may begin, so that long ones that find nothing leave most of the time to other lanes. */
    private volatile long nextLook;

    LaneScheduler(Lanes lanes) {
        this(lanes, System::nanoTime);
    }

    LaneScheduler(Lanes lanes, LongSupplier nanoTime) {
        this.lanes = lanes;
        this.nanoTime = nanoTime;
        this.nextLook = nanoTime.getAsLong();
    }

    /** Locks lanes that are due. */
    @FunctionalInterface
    interface Lanes {
        List<UUID> lock(Connection connection, UUID after, int most) throws SQLException;
    }

    /**
     * What one turn may take.
     *
     * @param after the lane behind which it begins
     * @param most how many messages
     */
    record Turn(UUID after, int most) {}

    void limitTo(int messages) {
        maxMessages = messages;
    }

    Turn next() {
        return new Turn(lastLane, fitting);
    }

    List<UUID> lock(Connection connection, Turn turn) throws SQLException {
        long begin = nanoTime.getAsLong();
        if (nextLook - begin > 0) {
            return List.of();
        }
        List<UUID> locked = lanes.lock(connection, turn.after(), Math.min(MOST_LANES, turn.most()));
        long end = nanoTime.getAsLong();
        if (locked.isEmpty() && end - begin > LONG_LOOK_NANOS) {
            nextLook = end + PAUSE_FOR_EACH_LONG_LOOK * (end - begin);
        }
        return locked;
    }

    /** Says how a turn went, so that the next one fits and begins behind its last lane. */
    void ended(UUID lane, int messages, long nanos) {
        long each = Math.max(1, nanos / messages);
        fitting = (int) Math.max(1, Math.min(maxMessages, TURN_NANOS / each));
        lastLane = lane;
    }
}
