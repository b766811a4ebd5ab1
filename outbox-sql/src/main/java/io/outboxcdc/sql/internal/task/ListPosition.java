package io.outboxcdc.sql.internal.task;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How much of a recovery list an offset covers. {@code slot recover} stores the first position, and the task advances it.
 *
 * @param table the OID of the table {@code <outbox>_recovery} that has the list
 * @param published how many listed rows the task has passed
 * @param gone how many of those had been deleted or moved, and gave no record
 */
public record ListPosition(String id, long table, long published, long events, long gone) {

    /** Empty if the offset names no list. */
    public static Optional<ListPosition> of(Map<String, ?> offset) {
        return OffsetKey.LIST_ID.isIn(offset)
                        && Stream.of(OffsetKey.LIST_TABLE, OffsetKey.LIST_PUBLISHED, OffsetKey.LIST_EVENTS)
                                .allMatch(key -> key.findNumber(offset).isPresent())
                ? Optional.of(new ListPosition(
                        OffsetKey.LIST_ID.text(offset),
                        OffsetKey.LIST_TABLE.number(offset),
                        OffsetKey.LIST_PUBLISHED.number(offset),
                        OffsetKey.LIST_EVENTS.number(offset),
                        OffsetKey.LIST_GONE.number(offset)))
                : Optional.empty();
    }

    public boolean isFinished() {
        return published >= events;
    }

    /** How many listed rows have given a record. */
    public long delivered() {
        return published - gone;
    }

    /** The position after more rows, of which {@code goneRows} were not found. */
    public ListPosition after(long rows, long goneRows) {
        return new ListPosition(id, table, published + rows, events, gone + goneRows);
    }

    public void addTo(Map<String, Object> offset) {
        OffsetKey.LIST_ID.put(offset, id);
        OffsetKey.LIST_TABLE.put(offset, table);
        OffsetKey.LIST_PUBLISHED.put(offset, published);
        OffsetKey.LIST_EVENTS.put(offset, events);
        OffsetKey.LIST_GONE.put(offset, gone);
    }
}
