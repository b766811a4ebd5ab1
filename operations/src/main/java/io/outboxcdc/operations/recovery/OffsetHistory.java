package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.operations.recovery.selection.PassedEvidence;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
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
}
