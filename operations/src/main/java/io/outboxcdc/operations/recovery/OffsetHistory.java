package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.operations.recovery.selection.Selection.PassedEvidence;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.ServerHistory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Relates the connector's offset to this server's history.
 *
 * @param sameTimeline whether no promotion has followed the offset, as far as the offset tells
 * @param shared the position up to which this server has the WAL of the offset's timeline; 0 if that is unknown
 * @param lost the delivered WAL that this server lacks
 */
record OffsetHistory(
        Map<String, Object> offset, boolean sameSystem, boolean sameTimeline, long shared, Optional<Divergence> lost) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    static OffsetHistory read(RecoveryTarget target) throws SQLException {
        Map<String, Object> offset = new HashMap<>(target.connector().offset());
        if (StoredHoldSteps.areLost(target, offset)) {
            // The offset has passed events that are now neither in Kafka nor held.
            OffsetKey.PASSED.removeFrom(offset);
        }
        try (Connection replication = RecoverySession.openReplication(target.address(), TIMEOUT)) {
            return of(offset, KeptWal.read(replication));
        }
    }

    static OffsetHistory of(Map<String, Object> offset, KeptWal kept) {
        ServerHistory server = kept.server();
        if (new ConnectorOffset(offset).isOfAnotherSystem(server.systemId())) {
            return new OffsetHistory(offset, false, false, 0, Optional.empty());
        }
        // Debezium's class stores no timeline, so any promotion may have followed its offset.
        long timeline = Math.max(1, OffsetKey.TIMELINE.number(offset));
        boolean sameTimeline = timeline == server.timeline();
        long shared = sameTimeline ? server.end() : server.fork(timeline).orElse(0L);
        return new OffsetHistory(offset, true, sameTimeline, shared, kept.lostOf(offset));
    }

    /** Any promotion counts, because an at-least-once connector delivers beyond its stored offset. */
    Optional<Rewind> rewind() {
        long micros = OffsetKey.COMMIT_TIME.number(offset);
        if (micros == 0) {
            return Optional.of(Rewind.POSSIBLE);
        }
        return sameTimeline && OffsetKey.COMMIT.number(offset) <= shared
                ? Optional.empty()
                : Optional.of(new Rewind(Instant.EPOCH.plus(micros, ChronoUnit.MICROS), sameSystem));
    }

    /** Empty on another server, and if the label reaches beyond the WAL that this server shares with the offset. */
    Optional<PassedEvidence> passed(Pipeline pipeline) {
        return PassedTransactions.of(
                        offset, PassedTransactions.routingOf(pipeline.settings().raw()))
                .filter(passed -> (sameTimeline
                                ? OffsetKey.COMMIT.number(offset)
                                : passed.until().lsn())
                        <= shared)
                .filter(passed -> sameSystem)
                .map(passed -> new PassedEvidence(passed, !sameTimeline));
    }

    /**
     * Labels the offset at the start of a list. A recovery that omits no row accounts for all earlier ones, so the range has no lower
     * bound. Its end stays where it was until the task has published the list.
     */
    Map<String, Object> carriedTo(Map<String, Object> next, Pipeline pipeline, RecoveryPlan plan) {
        Map<String, Object> labelled = new HashMap<>(next);
        labelled.putAll(divergenceLabels());
        if (plan.omission().isPresent()) {
            return labelled;
        }
        Optional<PassedTransactions> earlier = passed(pipeline)
                .filter(passed -> sameTimeline && plan.options().trustsPast())
                .map(PassedEvidence::transactions);
        new PassedTransactions(
                        PassedTransactions.Bound.ORIGIN,
                        earlier.map(PassedTransactions::until).orElse(PassedTransactions.Bound.ORIGIN),
                        earlier.map(PassedTransactions::xmax).orElse(0L),
                        PassedTransactions.routingOf(pipeline.settings().raw()))
                .addTo(labelled);
        return labelled;
    }

    /**
     * The labels by which the next offset reports {@code HISTORY_DIVERGED}, for this loss or an earlier one. The task keeps them
     * for seven days. Empty unless the offset shows a task that knows them.
     */
    Map<String, Object> divergenceLabels() {
        Map<String, Object> labels = new HashMap<>();
        if (lost.isPresent() && OffsetKey.SYSTEM_ID.isIn(offset)) {
            OffsetKey.ABANDONED_FROM.put(labels, lost.get().from().position());
            OffsetKey.ABANDONED_TO.put(labels, lost.get().to().position());
            OffsetKey.ABANDONED_AT.put(labels, lost.get().at().toEpochMilli());
        } else if (OffsetKey.ABANDONED_AT.isIn(offset)) {
            Stream.of(OffsetKey.ABANDONED_FROM, OffsetKey.ABANDONED_TO, OffsetKey.ABANDONED_AT)
                    .forEach(key -> key.put(labels, key.number(offset)));
        }
        return labels;
    }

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
            long delivered =
                    coversAll ? OffsetKey.QUIET_SINCE.findNumber(offset).orElse(read) : read;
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
            long replayed = replay.filter(
                            last -> stored != server.timeline() || beganBefore(stream, last.startedMicros()))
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
}
