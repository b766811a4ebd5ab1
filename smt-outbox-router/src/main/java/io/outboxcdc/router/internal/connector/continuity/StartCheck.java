package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.continuity.Decision.Fail;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a starting task found in PostgreSQL and Kafka, and its decision on whether and where to read.
 *
 * @param earlierRows empty unless Debezium is to create the slot
 * @param snapshotRows empty unless Debezium is to take a first snapshot
 */
record StartCheck(
        StreamSettings settings,
        Map<String, ?> stored,
        ServerSnapshot server,
        RegistryTables registry,
        KafkaEvidence kafka,
        Decision decision,
        Optional<EarlierRows> earlierRows,
        Optional<EarlierRows> snapshotRows) {

    /** Compares the stored offset with the slot and with Kafka. Throws if the task must wait or fail. */
    static StartCheck run(
            StreamSettings settings,
            Supplier<Map<String, ?>> offset,
            DeliveredExtent extent,
            Snapshotter snapshotter,
            Optional<LossDetector> detector)
            throws SQLException {
        StartCheck check;
        boolean probed;
        try (Session session = Session.replication(settings)) {
            RegistryTables registry = RegistryTables.find(session, settings);
            ServerSnapshot server = new ServerReader(session).read(settings.slot(), registry);
            InstallationCheck installation = new InstallationCheck(session, settings, registry);
            if (server.slot().filter(slot -> !slot.lost()).isPresent()) {
                installation.beforeReading(server.registration());
            }
            // Read the offset after the slot. An earlier task stores an offset before it confirms it, so this order
            // shows no false gap.
            Map<String, ?> stored = offset.get();
            KafkaEvidence kafka = KafkaEvidence.read(
                    detector, server.registration().flatMap(SlotRow::receipt), new ConnectorOffset(stored));
            // Once the probe has read the slot, the session runs no further query.
            boolean awaitsList = registry.awaitsList(session, settings.slot())
                    || (stored.isEmpty() && RegistryTables.hasList(session, settings));
            SlotProbe probe = new SlotProbe(session, settings.slot(), settings.publication());
            Continuity continuity = new Continuity(
                    settings.connector(),
                    settings.slot(),
                    stored,
                    extent.upTo(stored),
                    server,
                    kafka,
                    settings.slotMayLead(),
                    settings.pgoutput() ? Optional.of(probe) : Optional.empty());
            // With a snapshot mode, deleting the offset asks for another snapshot.
            if (stored.isEmpty() && !snapshotter.shouldSnapshotData(false, false)) {
                continuity = continuity.withStored(continuity.offsetOfReceipt());
            }
            Optional<Decision> cutover = ShardCutover.read(session, settings.publication(), registry)
                    .obstacle(StoredPosition.of(continuity.stored())
                            .filter(read -> read.kind() != StoredPosition.Kind.START)
                            .map(StoredPosition::commit)
                            .orElse(0L));
            Optional<String> former = new ConnectorOffset(stored).slotOtherThan(settings.slot());
            StartDecision start = cutover.isPresent()
                    ? new StartDecision(continuity, cutover.get())
                    : StartDecision.of(continuity)
                            .orByFormerSlot(former.map(name -> new FormerSlotCheck(name, settings, registry)))
                            .orWithoutOffset(() -> snapshotter.shouldSnapshotOnDataError() || settings.trustsSlot());
            boolean snapshot = snapshotter.shouldSnapshotData(false, false);
            Optional<EarlierRows> snapshotRows = Optional.empty();
            if (snapshot && stored.isEmpty() && !probe.wasUsed() && start.proceeds()) {
                snapshotRows = Optional.of(new EarlierRows(settings, installation.captured(), true));
                snapshotRows.get().requireChosenSnapshot(session);
            }
            boolean unexplained = stored.isEmpty()
                    && server.registration().isEmpty()
                    && server.slot().isPresent();
            if (unexplained && start.proceeds() && !snapshot && settings.pgoutput()) {
                new EarlierRows(settings, installation.captured(), false).requireNoneBeforeSlot();
            }
            Optional<EarlierRows> earlierRows = Optional.empty();
            if (start.decision() instanceof Decision.CreateSlot) {
                installation.beforeCreating(server.standby(), kafka.cluster());
                earlierRows = Optional.of(new EarlierRows(settings, installation.captured(), snapshot));
                earlierRows.get().requireNone(session);
            } else if (start.failsWith(TaskCode.SLOT_MISSING)
                    && server.registration().isEmpty()
                    && former.isPresent()) {
                throw installation.renamed(former.get());
            }
            Decision decision = start.unlessListIsSkipped(awaitsList).decision();
            check = new StartCheck(
                    settings,
                    start.continuity().stored(),
                    server,
                    registry,
                    kafka,
                    decision,
                    earlierRows,
                    snapshotRows);
            probed = probe.wasUsed();
        }
        check.throwUnlessReadable(detector.map(LossDetector::shortfalls).orElse(""));
        if (check.kafka.kafka() == GapRule.Kafka.LOST) {
            // The check passed, so the slot still holds every event that Kafka lost, and they will be delivered again.
            detector.ifPresent(LossDetector::reset);
        }
        if (probed) {
            // Wait until the check's session has released the slot. Debezium would otherwise find it busy, and wait for
            // slot.retry.delay.ms.
            try (Session session = Session.plain(settings)) {
                new ServerReader(session).releasedSlot(settings.slot());
            }
        }

        return check;
    }

    /** The stored position, if the stream starts exactly there. */
    Optional<StoredPosition> resumed() {
        return StoredPosition.of(stored)
                .filter(offset -> decision instanceof Decision.Resume && offset.commit() == decision.position());
    }

    Optional<Decision.Abandoned> abandoned() {
        return decision instanceof Decision.StartAt start ? start.abandoned() : Optional.empty();
    }

    private void throwUnlessReadable(String shortfalls) throws SQLException {
        String waiting = "Waiting to read slot " + settings.slot() + ": ";
        if (decision instanceof Decision.Wait wait) {
            throw new RetriableException(wait.code().message(waiting + wait.reason() + "."));
        }
        // An unavailable partition delays only a start that depends on the receipt.
        if (!kafka.answered()
                && (decision instanceof Fail fail ? fail.code() == TaskCode.OFFSET_GAP : stored.isEmpty())) {
            throw new RetriableException(
                    waiting + "Kafka has not answered for every partition that it was delivered to.");
        }
        if (decision instanceof Fail fail) {
            if (mayBeCopy()) {
                throw failure(settings, fail);
            }
            Optional<SlotRow> registration = server.registration();
            boolean recorded = registration
                    .flatMap(SlotRow::receipt)
                    .filter(receipt -> receipt.loss().equals(kafka.loss()))
                    .isPresent();
            if (kafka.kafka() == GapRule.Kafka.LOST
                    && registration.isPresent()
                    && registry.takesReceipts()
                    && !recorded
                    && fail.code() != TaskCode.OFFSET_OF_ANOTHER_SERVER) {
                try (Session session = Session.plain(settings)) {
                    String loss = ReceiptJson.loss(kafka.cluster(), kafka.loss(), shortfalls);
                    registry.recordLoss(session, settings.slot(), registration.get(), loss);
                }
            }
            throw failure(settings, fail, registry, registration);
        }
    }

    /** A stray copy of the connector must not disturb the pipeline's own. A loss in their Kafka cluster concerns both. */
    private boolean mayBeCopy() {
        boolean hasOtherReader = server.registration()
                .flatMap(SlotRow::receipt)
                .filter(receipt -> !receipt.connector().equals(settings.connector()))
                .isPresent();
        return kafka.otherCluster() || (hasOtherReader && kafka.kafka() != GapRule.Kafka.LOST);
    }

    /** Suspends retention, and returns the task's failure. */
    static ConnectException failure(
            StreamSettings settings, Fail fail, RegistryTables registry, Optional<SlotRow> registration)
            throws SQLException {
        // An offset of another server can mean a wrong database address, which must not suspend that database's
        // retention.
        if (registration.isPresent()
                && fail.code() != TaskCode.OFFSET_OF_ANOTHER_SERVER
                && fail.code() != TaskCode.SHARD_CUTOVER_GAP) {
            try (Session session = Session.plain(settings)) {
                registry.markReplayPending(session, settings.slot(), registration.get());
            }
        }
        return failure(settings, fail);
    }

    static String recovery(StreamSettings settings) {
        return settings.embedded()
                ? "the steps in docs/how-to/use-rabbitmq-or-nats.md#recover-a-slot"
                : ShellCommand.outboxctl("slot recover", settings.connector()).text();
    }

    static ConnectException failure(StreamSettings settings, Fail fail) {
        String recover = recovery(settings);
        String repair = switch (fail.code()) {
            case OFFSET_OF_ANOTHER_SERVER -> "Check database.hostname. If this is the right server, run: " + recover;
            case SHARD_CUTOVER_GAP ->
                "Run outboxctl slot recreate --replay-since for each new slot: see docs/how-to/maintain.md#shards";
            default ->
                fail.reason().equals(Optional.of(TaskReason.OTHER_KAFKA_CLUSTER))
                        ? "Check database.hostname and the worker's bootstrap.servers. If both are right, run: "
                                + recover
                        : "Run: " + recover;
        };
        String message = fail.code().message("Slot " + settings.slot() + " " + fail.problem() + ". " + repair);
        return new ConnectException(
                fail.reason().map(reason -> reason.addTo(message)).orElse(message));
    }
}
