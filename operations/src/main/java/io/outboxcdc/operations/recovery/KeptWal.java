package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ServerHistory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * How much of an earlier stream's WAL a primary still has.
 *
 * @param replay empty if the server has replayed no WAL since it started, or does not tell
 */
record KeptWal(ServerHistory server, Optional<Replay> replay, Instant now) {

    /** The server started at that time, and continued from {@code end} after a promotion, a restore or a crash. */
    record Replay(long startedMicros, long end) {}

    private static final String NOW = "SELECT (extract(epoch FROM now()) * 1000000)::bigint";
    private static final String REPLAY = """
            SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, pg_last_wal_replay_lsn() - '0/0'
            WHERE pg_last_wal_replay_lsn() IS NOT NULL""";

    static KeptWal read(Connection replication) throws SQLException {
        return new KeptWal(
                ServerHistory.read(replication),
                Jdbc.ifAllowed(replication, REPLAY, row -> new Replay(row.getLong(1), row.getLong(2))),
                Instant.EPOCH.plus(Sql.number(replication, NOW), ChronoUnit.MICROS));
    }

    /** The WAL that an offset of this system covers, and that the server has lost. Empty without evidence of that. */
    Optional<Divergence> lostOf(Map<String, ?> offset) {
        long read = Math.max(OffsetKey.COMMIT.number(offset), OffsetKey.PROCESSED.number(offset));
        // With at-least-once, events can follow an offset that has only passed keepalives.
        boolean coversAll = OffsetKey.EXACTLY_ONCE.isTrue(offset) && OffsetKey.DELIVERY_GUARD.isTrue(offset);
        long delivered = coversAll ? OffsetKey.QUIET_SINCE.findNumber(offset).orElse(read) : read;
        long stored = OffsetKey.TIMELINE.number(offset);
        // An offset without a timeline, as Debezium's class stores it, may be from after every promotion.
        long kept = stored == 0 ? server.end() : keptOf(stored, OffsetKey.STREAM.text(offset));
        return delivered > kept || (read != 0 && isOtherBranch(stored))
                ? Optional.of(new Divergence(new Lsn(Math.min(kept, read)), new Lsn(read), now))
                : Optional.empty();
    }

    /** An upper bound of the WAL that this server has of a stream on that timeline. */
    private long keptOf(long stored, String stream) {
        // A backup that is started without a promotion keeps its timeline, and new WAL soon passes the offset.
        long replayed = replay.filter(last -> stored != server.timeline() || beganBefore(stream, last.startedMicros()))
                .map(Replay::end)
                .orElse(server.end());
        return Math.min(replayed, server.fork(stored).orElse(server.end()));
    }

    /** Whether the server was restored to a point before that timeline began. */
    private boolean isOtherBranch(long stored) {
        return stored > server.timeline()
                || (stored != 0
                        && stored < server.timeline()
                        && !server.forks().isEmpty()
                        && server.fork(stored).isEmpty());
    }

    private static boolean beganBefore(String stream, long micros) {
        return stream.matches("[0-9a-z]{1,12}") && Long.parseLong(stream, Character.MAX_RADIX) < micros;
    }
}
