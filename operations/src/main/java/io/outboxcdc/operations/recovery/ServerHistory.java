package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a primary knows about the origin of its WAL.
 *
 * @param forks the history file of its timeline; empty if it has none, or does not show it
 * @param replay empty if the server has replayed no WAL since it started, or does not tell
 */
record ServerHistory(
        String systemId, long timeline, long end, Optional<String> forks, Optional<Replay> replay, Instant now) {

    /** The server started at that time, and continued from {@code end} after a promotion, a restore or a crash. */
    record Replay(long startedMicros, long end) {}

    private record Identity(String systemId, long timeline, long end) {}

    private static final String NOW = "SELECT (extract(epoch FROM now()) * 1000000)::bigint";
    private static final String REPLAY = """
            SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, pg_last_wal_replay_lsn() - '0/0'
            WHERE pg_last_wal_replay_lsn() IS NOT NULL""";

    static ServerHistory read(Connection replication) throws SQLException {
        Identity server = Sql.first(
                        replication,
                        "IDENTIFY_SYSTEM",
                        row -> new Identity(
                                row.getString("systemid"),
                                row.getLong("timeline"),
                                Lsn.parse(row.getString("xlogpos")).position()))
                .orElseThrow();
        return new ServerHistory(
                server.systemId(),
                server.timeline(),
                server.end(),
                server.timeline() == 1
                        ? Optional.empty()
                        : unlessRefused(
                                replication, "TIMELINE_HISTORY " + server.timeline(), row -> row.getString("content")),
                unlessRefused(replication, REPLAY, row -> new Replay(row.getLong(1), row.getLong(2))),
                Instant.EPOCH.plus(Sql.number(replication, NOW), ChronoUnit.MICROS));
    }

    /** Where the server left an earlier timeline; empty if it did not, or that is unknown. */
    Optional<Long> fork(long earlier) {
        return forks.flatMap(text -> Pattern.compile("(?m)^" + earlier + "\\s+(\\S+)")
                        .matcher(text)
                        .results()
                        .findFirst())
                .map(line -> Lsn.parse(line.group(1)).position());
    }

    /** The WAL that an offset of this system covers, and that the server has lost. Empty without evidence of that. */
    Optional<Divergence> lostOf(Map<String, ?> offset) {
        long read = Math.max(OffsetKey.COMMIT.number(offset), OffsetKey.PROCESSED.number(offset));
        // With at-least-once, events can follow an offset that has only passed keepalives.
        boolean coversAll = OffsetKey.EXACTLY_ONCE.isTrue(offset) && OffsetKey.DELIVERY_GUARD.isTrue(offset);
        long delivered = coversAll ? OffsetKey.QUIET_SINCE.findNumber(offset).orElse(read) : read;
        long stored = OffsetKey.TIMELINE.number(offset);
        // An offset without a timeline, as Debezium's class stores it, may be from after every promotion.
        long kept = stored == 0 ? end : keptOf(stored, OffsetKey.STREAM.text(offset));
        return delivered > kept || (read != 0 && isOtherBranch(stored))
                ? Optional.of(new Divergence(new Lsn(Math.min(kept, read)), new Lsn(read), now))
                : Optional.empty();
    }

    /** An upper bound of the WAL that this server has of a stream on that timeline. */
    private long keptOf(long stored, String stream) {
        // A backup that is started without a promotion keeps its timeline, and new WAL soon passes the offset.
        long replayed = replay.filter(last -> stored != timeline || beganBefore(stream, last.startedMicros()))
                .map(Replay::end)
                .orElse(end);
        return Math.min(replayed, fork(stored).orElse(end));
    }

    /** Whether the server was restored to a point before that timeline began. */
    private boolean isOtherBranch(long stored) {
        return stored > timeline
                || (stored != 0
                        && stored < timeline
                        && forks.isPresent()
                        && fork(stored).isEmpty());
    }

    private static boolean beganBefore(String stream, long micros) {
        return stream.matches("[0-9a-z]{1,12}") && Long.parseLong(stream, Character.MAX_RADIX) < micros;
    }

    /** Managed services refuse some commands, and a restored server can lack its history file. */
    private static <T> Optional<T> unlessRefused(Connection replication, String command, RowMapper<T> reader)
            throws SQLException {
        try {
            return Sql.first(replication, command, reader);
        } catch (SQLException e) {
            if (replication.isClosed()) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
