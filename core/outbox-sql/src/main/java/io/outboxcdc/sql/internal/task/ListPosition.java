package io.outboxcdc.sql.internal.task;

import java.util.Map;
import java.util.Optional;

/**
 * How much of a recovery list an offset covers. {@code slot recover} stores the first position, and the task advances it.
 *
 * @param table the OID of the table {@code <outbox>_recovery} that has the list
 * @param published how many listed rows the task has passed
 * @param gone how many of those had been deleted or moved, and gave no record
 */
public record ListPosition(String id, long table, long published, long events, long gone) {

    public static final String SYSTEM_ID = "outbox_system_id";
    public static final String PUBLISHED = "outbox_list_published";
    public static final String EVENTS = "outbox_list_events";

    private static final String ID = "outbox_list_id";
    private static final String TABLE = "outbox_list_table";
    private static final String GONE = "outbox_list_gone";

    /** Makes a plugin that knows no lists reject the offset as another server's. It would otherwise skip the listed events. */
    private static final String UNFINISHED = "+list";

    /** Empty if the offset names no list. */
    public static Optional<ListPosition> of(Map<String, ?> offset) {
        return offset.get(ID) instanceof String id
                        && offset.get(TABLE) instanceof Number table
                        && offset.get(PUBLISHED) instanceof Number published
                        && offset.get(EVENTS) instanceof Number events
                ? Optional.of(new ListPosition(
                        id,
                        table.longValue(),
                        published.longValue(),
                        events.longValue(),
                        offset.get(GONE) instanceof Number gone ? gone.longValue() : 0))
                : Optional.empty();
    }

    /** The system identifier in an offset's {@link #SYSTEM_ID}. */
    public static String systemId(String label) {
        return label.replace(UNFINISHED, "");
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

    /** Adds this position to an offset that has a {@link #SYSTEM_ID}. */
    public void addTo(Map<String, Object> offset) {
        offset.putAll(Map.of(ID, id, TABLE, table, PUBLISHED, published, EVENTS, events, GONE, gone));
        if (!isFinished()) {
            offset.computeIfPresent(SYSTEM_ID, (key, system) -> system + UNFINISHED);
        }
    }
}
