package io.outboxcdc.health.read;

import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotFacts.Decoding;
import io.outboxcdc.health.state.SlotFacts.SlotIdentity;
import io.outboxcdc.health.state.SlotFacts.Walsender;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Maps the rows of {@link ServerSql#slots}. */
final class SlotRows {

    private SlotRows() {}

    static SlotFacts read(ResultSet row, Replies replies) throws SQLException {
        return new SlotFacts(
                row.getString("slot_name"),
                ReplicationSlot.of(row),
                row.getString("wal_status"),
                bytes(row, "safe_wal_size"),
                row.getLong("catalog_xmin_age"),
                Optional.ofNullable(row.getString("invalidation_reason")),
                row.getBoolean("conflicting"),
                row.getBoolean("temporary"),
                walsender(row, replies),
                decoding(row),
                row.getBoolean("released"),
                row.getString("inactive") == null
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(row.getDouble("inactive")));
    }

    private static Optional<Walsender> walsender(ResultSet row, Replies replies) throws SQLException {
        if (row.getString("active_pid") == null) {
            return Optional.empty();
        }
        String replied = row.getString("replied");
        OptionalDouble reply = replied == null
                ? OptionalDouble.empty()
                : OptionalDouble.of(replies.age(row.getString("slot_name"), replied, System.nanoTime()));
        return Optional.of(new Walsender(
                row.getInt("active_pid"),
                row.getString("address"),
                reply,
                lsn(row, "sent"),
                row.getLong("unsent"),
                Optional.ofNullable(row.getString("wait_event")),
                row.getDouble("connected"),
                row.getDouble("flush_lag")));
    }

    private static Optional<Decoding> decoding(ResultSet row) throws SQLException {
        long spilled = row.getLong("spill_bytes");
        return row.wasNull()
                ? Optional.empty()
                : Optional.of(new Decoding(
                        new SlotIdentity(row.getString("counted_since"), row.getLong("total_txns")),
                        spilled,
                        bytes(row, "spilled_on_disk")));
    }

    private static Optional<Lsn> lsn(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getString(column)).map(Lsn::parse);
    }

    private static OptionalLong bytes(ResultSet row, String column) throws SQLException {
        long value = row.getLong(column);
        return row.wasNull() ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
