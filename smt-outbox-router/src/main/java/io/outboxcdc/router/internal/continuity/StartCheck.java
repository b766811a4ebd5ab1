package io.outboxcdc.router.internal.continuity;

import io.outboxcdc.router.internal.continuity.Decision.Code;
import io.outboxcdc.router.internal.continuity.Decision.Fail;
import io.outboxcdc.router.internal.offset.StoredPosition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The facts of one start, and the decision about them. */
record StartCheck(Map<String, ?> stored, ServerFacts server, SlotRegistry registry, Decision decision) {

    /**
     * Returns only if the task may read.
     *
     * @param snapshotsAfterGap whether {@code snapshot.mode} asks for a snapshot in place of a failure
     */
    static StartCheck run(StreamSettings settings, Supplier<Map<String, ?>> offset, boolean snapshotsAfterGap)
            throws SQLException {
        StartCheck check;
        boolean probed;
        try (Session session = Session.replication(settings)) {
            SlotRegistry registry = SlotRegistry.find(session, settings);
            ServerFacts server = new ServerReader(session).read(settings.slot(), registry);
            // After the slot: a predecessor stores an offset before it confirms it.
            Map<String, ?> stored = offset.get();
            SlotProbe probe = new SlotProbe(session, settings);
            Optional<Decision> cutover = ShardCutover.read(session, settings.publication(), registry)
                    .obstacle(StoredPosition.of(stored)
                            .filter(read -> read.kind() != StoredPosition.Kind.START)
                            .map(StoredPosition::commit)
                            .orElse(0L));
            Decision decision = cutover.isPresent()
                    ? cutover.get()
                    : new Continuity(
                                    stored,
                                    server,
                                    settings.slotMayLead(),
                                    settings.pgoutput() ? Optional.of(probe) : Optional.empty())
                            .decide();
            // These settings ask Debezium to discard an unusable offset. A registered slot is recovered instead.
            if (cutover.isEmpty()
                    && decision instanceof Fail
                    && server.registration().isEmpty()
                    && (snapshotsAfterGap || settings.trustsSlot())) {
                stored = Map.of();
                decision = new Continuity(stored, server, true, Optional.empty()).decide();
            }
            check = new StartCheck(stored, server, registry, decision);
            probed = probe.wasUsed();
        }
        if (check.decision instanceof Decision.Wait wait) {
            throw new RetriableException("Waiting to read slot " + settings.slot() + ": " + wait.reason() + ".");
        }
        if (check.decision instanceof Fail fail) {
            throw failure(settings, fail, check.registry, check.server.registration());
        }
        if (probed) {
            // Debezium would wait for slot.retry.delay.ms.
            try (Session session = Session.plain(settings)) {
                new ServerReader(session).releasedSlot(settings.slot());
            }
        }
        return check;
    }

    static ConnectException failure(
            StreamSettings settings, Fail fail, SlotRegistry registry, Optional<ServerFacts.Registration> registration)
            throws SQLException {
        // A wrong address must not suspend the retention of another cluster.
        if (registration.isPresent()
                && fail.code() != Code.OFFSET_OF_ANOTHER_SERVER
                && fail.code() != Code.SHARD_CUTOVER_GAP) {
            try (Session session = Session.plain(settings)) {
                registry.markReplayPending(
                        session, settings.slot(), registration.get().at());
            }
        }
        String recover = "outboxctl slot recover --connector " + settings.connector();
        String repair = switch (fail.code()) {
            case SLOT_MISSING, SLOT_LOST, OFFSET_GAP -> "Run: " + recover;
            case OFFSET_OF_ANOTHER_SERVER -> "Check database.hostname. If this is the right server, run: " + recover;
            case SHARD_CUTOVER_GAP ->
                "Run outboxctl slot recreate --replay-since for each new slot: see docs/how-to/scale-out.md";
        };
        return new ConnectException(fail.code() + ": Slot " + settings.slot() + " " + fail.problem() + ". " + repair);
    }
}
