package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** A slot that a recovery has just created, with what an offset says about its server. */
public record NewSlot(Lsn start, String systemId, long timeline, long createdMicros) {

    static NewSlot create(Connection replication, String name, boolean failover) throws SQLException {
        long micros = Sql.number(replication, "SELECT (extract(epoch FROM now()) * 1000000)::bigint");
        Map.Entry<String, Long> system = Sql.first(
                        replication,
                        "IDENTIFY_SYSTEM",
                        row -> Map.entry(row.getString("systemid"), row.getLong("timeline")))
                .orElseThrow();
        String options = failover ? "(SNAPSHOT 'nothing', FAILOVER true)" : "NOEXPORT_SNAPSHOT";
        return Sql.first(
                        replication,
                        "CREATE_REPLICATION_SLOT " + TableName.quote(name) + " LOGICAL pgoutput " + options,
                        row -> new NewSlot(
                                Lsn.parse(row.getString("consistent_point")),
                                system.getKey(),
                                system.getValue(),
                                micros))
                .orElseThrow();
    }

    /** The connector offset from which a task publishes the list, and then streams this slot. */
    public Map<String, Object> offsetAt(ListPosition list) {
        Map<String, Object> offset = new HashMap<>();
        OffsetKey.LSN.put(offset, start.position());
        OffsetKey.COMMIT.put(offset, start.position());
        OffsetKey.COMMIT_TIME.put(offset, createdMicros);
        OffsetKey.TIMELINE.put(offset, timeline);
        OffsetKey.SYSTEM_ID.put(offset, systemId);
        list.addTo(offset);
        return offset;
    }
}
