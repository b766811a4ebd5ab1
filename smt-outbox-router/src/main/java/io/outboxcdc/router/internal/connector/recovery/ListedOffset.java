package io.outboxcdc.router.internal.connector.recovery;

import io.outboxcdc.sql.internal.task.ListPosition;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** An offset with its position in a recovery list. A view, because every record has one and Connect reads only the last of a batch. */
final class ListedOffset extends AbstractMap<String, Object> {

    private final Map<String, ?> offset;
    private final ListPosition position;

    ListedOffset(Map<String, ?> offset, ListPosition position) {
        this.offset = offset;
        this.position = position;
    }

    ListPosition position() {
        return position;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> all = new HashMap<>(offset);
        position.addTo(all);
        return Collections.unmodifiableMap(all).entrySet();
    }
}
