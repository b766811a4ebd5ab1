package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replaces an offset that a frozen worker has stored for held events that its successor has undone. A task confirms only its own
 * offsets to the slot, so the slot still has every such event.
 */
public final class RewoundOffset {

    private static final Logger LOG = LoggerFactory.getLogger(RewoundOffset.class);

    private static final List<OffsetKey> CLAIMS =
            List.of(OffsetKey.HOLD_STEP, OffsetKey.HOLD_VERSION, OffsetKey.PASSED, OffsetKey.PASSED_XMAX);

    private static final String SLOT_POSITION =
            "SELECT (confirmed_flush_lsn - '0/0')::bigint FROM pg_replication_slots WHERE slot_name = ?";

    private RewoundOffset() {}

    /** The offset of a start at the slot's position. {@code stored} must have passed the start check. */
    public static Map<String, ?> of(StreamSettings settings, Map<String, ?> stored) throws SQLException {
        try (Session session = Session.plain(settings)) {
            if (ListPosition.of(stored).isPresent() && RegistryTables.hasList(session, settings)) {
                throw ContinuityGuard.gap(
                        settings, "has an offset that a frozen worker stored while it published a recovery list");
            }
            LOG.warn(
                    "A frozen worker has stored an outdated offset. Reading slot {} from its own position, which duplicates events.",
                    settings.slot());
            Map<String, Object> offset = new HashMap<>(stored);
            CLAIMS.forEach(key -> key.removeFrom(offset));
            if (new ConnectorOffset(stored).isOfUnfinishedSnapshot()) {
                return offset;
            }
            OffsetKey.OF_KEEPALIVE.forEach(key -> key.removeFrom(offset));
            OffsetKey.TRANSACTION.removeFrom(offset);
            long slot = session.one(SLOT_POSITION, row -> row.getLong(1), settings.slot());
            return SourceOffset.startingAt(offset, slot, OffsetKey.COMMIT_TIME.number(stored));
        }
    }
}
