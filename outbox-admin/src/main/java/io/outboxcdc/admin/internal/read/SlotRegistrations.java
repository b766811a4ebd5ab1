package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.SlotRegistration;
import io.outboxcdc.admin.model.TableId;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.Optional;

/** Reads an outbox's slot registry. */
public final class SlotRegistrations {

    /** Through JSON, columns that older scripts lack read as NULL. */
    private static final String SQL = """
            SELECT publication_name, registered_lsn, registered_at, (j ->> 'owes_events')::boolean,
                EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND granted
                    AND (classid::bigint << 32 | objid::bigint) = hashtextextended(?, 0)),
                CASE WHEN (j ->> 'delivered_at')::timestamptz > registered_at THEN j ->> 'delivered_lsn' END, %s
            FROM %s r, to_jsonb(r) j WHERE slot_name = ?""";

    private static final String MOVED_ON_PURPOSE = """
            EXISTS (SELECT FROM %s l JOIN pg_replication_slots USING (slot_name)
                WHERE l.slot_name = r.slot_name AND logged_at > greatest(registered_at, (j ->> 'delivered_at')::timestamptz)
                    AND (action = 'recreate' OR action = 'advance' AND to_lsn >= confirmed_flush_lsn))""";

    private SlotRegistrations() {}

    /** Empty if the slot is not registered, or this role cannot read a registry. */
    public static Optional<SlotRegistration> read(Connection connection, TableId outbox, String slot)
            throws SQLException {
        CatalogReader catalog = new CatalogReader(connection);
        TableId registry = Sql.related(outbox, "slot");
        TableId log = Sql.related(outbox, "slot_log");
        if (!catalog.isReadable(registry)) {
            return Optional.empty();
        }
        String sql = SQL.formatted(
                catalog.isReadable(log) ? MOVED_ON_PURPOSE.formatted(log.sql()) : "false", registry.sql());
        return new Queries(connection)
                .first(
                        sql,
                        SlotRegistrations::of,
                        AdvisoryLock.slotRecovery(slot).name(),
                        slot);
    }

    private static SlotRegistration of(ResultSet row) throws SQLException {
        return new SlotRegistration(
                row.getString(1),
                Lsn.parse(row.getString(2)),
                row.getObject(3, OffsetDateTime.class).toInstant(),
                row.getBoolean(4),
                row.getBoolean(5),
                Optional.ofNullable(row.getString(6)).map(Lsn::parse),
                row.getBoolean(7));
    }
}
