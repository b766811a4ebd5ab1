package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.delivery.Rewind;
import io.outboxcdc.operations.internal.selection.PassedEvidence;
import io.outboxcdc.sql.internal.task.OffsetFacts;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Relates the connector's offset to this server's history.
 *
 * @param sameTimeline whether no promotion has followed the offset, as far as the offset tells
 * @param shared the position up to which this server has the WAL of the offset's timeline; 0 if that is unknown
 */
record OffsetHistory(Map<String, Object> offset, boolean sameSystem, boolean sameTimeline, long shared) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Server(String systemId, long timeline, long end) {}

    static OffsetHistory read(RecoveryTarget target) throws SQLException {
        Map<String, Object> offset = target.connector().offset();
        try (Connection replication = RecoverySession.openReplication(target.address(), TIMEOUT)) {
            Server server = Sql.first(
                            replication,
                            "IDENTIFY_SYSTEM",
                            row -> new Server(
                                    row.getString("systemid"),
                                    row.getLong("timeline"),
                                    Lsn.parse(row.getString("xlogpos")).position()))
                    .orElseThrow();
            if (new OffsetFacts(offset).isOfAnotherSystem(server.systemId())) {
                return new OffsetHistory(offset, false, false, 0);
            }
            // Debezium's class stores no timeline, so any promotion may have followed its offset.
            long timeline = Math.max(1, OffsetKey.TIMELINE.number(offset));
            if (timeline == server.timeline()) {
                return new OffsetHistory(offset, true, true, server.end());
            }
            return new OffsetHistory(
                    offset, true, false, timeline < server.timeline() ? fork(replication, server, timeline) : 0);
        }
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
        if (plan.options().since().isPresent() || plan.skipsUncertainRows()) {
            return next;
        }
        Optional<PassedTransactions> earlier = passed(pipeline)
                .filter(passed -> sameTimeline && plan.options().trustsPast())
                .map(PassedEvidence::transactions);
        Map<String, Object> labelled = new HashMap<>(next);
        new PassedTransactions(
                        PassedTransactions.Bound.ORIGIN,
                        earlier.map(PassedTransactions::until).orElse(PassedTransactions.Bound.ORIGIN),
                        earlier.map(PassedTransactions::xmax).orElse(0L),
                        PassedTransactions.routingOf(pipeline.settings().raw()))
                .addTo(labelled);
        return labelled;
    }

    private static long fork(Connection replication, Server server, long timeline) throws SQLException {
        try {
            String history = Sql.first(
                            replication, "TIMELINE_HISTORY " + server.timeline(), row -> row.getString("content"))
                    .orElse("");
            Matcher line = Pattern.compile("(?m)^" + timeline + "\\s+(\\S+)").matcher(history);
            return line.find() ? Lsn.parse(line.group(1)).position() : 0;
        } catch (SQLException e) {
            // Managed services refuse the command, and a restored server can lack the file.
            if (replication.isClosed()) {
                throw e;
            }
            return 0;
        }
    }
}
