package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.sql.internal.task.HoldPosition;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * An offset with its {@link HoldPosition}. The count of writes is read on demand, because routing the record can still cause a
 * write.
 */
final class SteppedOffset extends AbstractMap<String, Object> {

    private final Map<String, ?> offset;
    private final long step;
    private final HoldSession session;

    SteppedOffset(Map<String, ?> offset, long step, HoldSession session) {
        this.offset = offset;
        this.step = step;
        this.session = session;
    }

    /** The step (sequence number) in the record's offset; 0 if it has none. */
    static long stepOf(ConnectRecord<?> record) {
        return record instanceof SourceRecord source && source.sourceOffset() instanceof SteppedOffset stepped
                ? stepped.step
                : 0;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Map<String, Object> all = new HashMap<>(offset);
        new HoldPosition(step, session.version()).addTo(all);
        return Collections.unmodifiableMap(all).entrySet();
    }
}
