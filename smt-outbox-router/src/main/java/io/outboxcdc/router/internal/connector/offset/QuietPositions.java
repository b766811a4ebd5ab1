package io.outboxcdc.router.internal.connector.offset;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The positions to which keepalives have moved a task's offset, and so perhaps its slot. A slot that was recreated on a restored server
 * has skipped events, yet can be as empty as the task's own. A start tells the two apart by whether the slot is at one of these positions.
 *
 * <p>Offsets carry the list, so its length is limited. When it is full, the task stops one byte before a keepalive. PostgreSQL aligns WAL
 * records and creates no slot at such an odd LSN, so every odd LSN counts as the task's without being listed. Immutable.
 *
 * @param listed in ascending order
 * @param text the list as an offset stores it, which is computed once because many records share it
 */
public record QuietPositions(List<Long> listed, String text) {

    static final QuietPositions NONE = new QuietPositions(List.of());

    private static final int MAX_WHILE_BUSY = 32;
    private static final int MAX = 128;

    QuietPositions(List<Long> listed) {
        this(listed, format(listed));
    }

    /** Text that is not from {@link #text} lists nothing. */
    static QuietPositions parse(String text) {
        List<Long> listed = new ArrayList<>();
        long position = 0;
        for (String distance : text.split(" ", -1)) {
            if (!distance.matches("[0-9a-f]{1,16}")) {
                return NONE;
            }
            position += Long.parseUnsignedLong(distance, 16);
            listed.add(position);
        }
        return new QuietPositions(List.copyOf(listed));
    }

    private static String format(List<Long> listed) {
        StringJoiner text = new StringJoiner(" ");
        long previous = 0;
        for (long position : listed) {
            text.add(Long.toHexString(position - previous));
            previous = position;
        }
        return text.toString();
    }

    public boolean includes(long position) {
        return position % 2 != 0 || listed.contains(position);
    }

    /** A slot never returns to before its {@code restart_lsn}, even in a crash. */
    QuietPositions notBefore(long slotRestart) {
        return new QuietPositions(
                listed.stream().filter(position -> position >= slotRestart).toList());
    }

    /** Lists the keepalive if there is room. {@code offsetLsn} is where the offset is now. */
    QuietPositions plusIfRoom(long keepalive, long offsetLsn) {
        // If the offset has already stopped before this same keepalive, the server has sent no newer position.
        boolean serverIdle = offsetLsn == keepalive - 1;
        // Most room is kept for an idle server, where others wait for the slot to reach the very end of the WAL.
        return listed.size() < (serverIdle ? MAX : MAX_WHILE_BUSY)
                ? new QuietPositions(
                        Stream.concat(listed.stream(), Stream.of(keepalive)).toList())
                : this;
    }
}
