package io.outboxcdc.router.internal.connector.offset;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * The keepalive positions at which a task may have left its slot. They tell that slot from a new one on a restored server, which can
 * be just as empty. To bound the list, a task can stop one byte short of a keepalive: no slot is created at an odd position.
 *
 * @param listed in ascending order
 */
public record QuietPositions(List<Long> listed) {

    static final QuietPositions NONE = new QuietPositions(List.of());

    private static final int MAX_WHILE_BUSY = 32;
    private static final int MAX = 128;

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

    String text() {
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

    /** Lists a keepalive if there is room. Most room is kept for an idle server, where others wait for the slot to reach the WAL's end. */
    QuietPositions plusIfRoom(long keepalive, boolean idle) {
        return listed.size() < (idle ? MAX : MAX_WHILE_BUSY)
                ? new QuietPositions(
                        Stream.concat(listed.stream(), Stream.of(keepalive)).toList())
                : this;
    }
}
