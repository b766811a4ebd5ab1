package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ExcludedRows.ComparedRows;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.RecoveryOption;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One sample of one slot. The sampler reads the slot, then the offset, then the end of the WAL. Each is at or before the
 * next, so concurrent progress cannot look like a mismatch.
 *
 * @param kafka empty if not monitored
 * @param serverChange the evidence that this is not the expected server
 * @param lag how late events reach Kafka
 * @param memory includes this sample, except for its mismatches
 * @param idleUntil the last time at which the slot had no reason to advance; see {@link IdleDetector}
 * @param reconnections since the slot last advanced
 * @param misdirection the evidence that the connector or Kafka belongs to another database, whose facts are then left out
 */
public record Observation(
        Instant now,
        ExpectedSlot expected,
        Reading<ServerFacts> server,
        ConnectorView connector,
        Optional<Lsn> headAfterOffset,
        Optional<Reading<KafkaFacts>> kafka,
        Optional<String> serverChange,
        boolean beingDecoded,
        TimeLag lag,
        SlotMemory memory,
        Cadence cadence,
        Optional<Instant> idleUntil,
        Retention retention,
        int reconnections,
        Optional<Misdirection> misdirection) {

    /** Heartbeats sent before a stall can arrive this much later. */
    private static final Duration IN_FLIGHT = Duration.ofSeconds(10);

    public Observation with(TimeLag other, Optional<Instant> idle) {
        return new Observation(
                now,
                expected,
                server,
                connector,
                headAfterOffset,
                kafka,
                serverChange,
                beingDecoded,
                other,
                memory,
                cadence,
                idle,
                retention,
                reconnections,
                misdirection);
    }

    /** Whether the client fails in a loop. If Connect reports on the client, that says more. */
    boolean isReconnecting() {
        return reconnections >= Reconnections.LOOP && !connector.isWatched() && !isSlotReleased();
    }

    public Optional<SlotFacts> slot() {
        return server.value().flatMap(facts -> facts.slot(expected));
    }

    public boolean isSlotActive() {
        return slot().filter(SlotFacts::active).isPresent();
    }

    public boolean isSlotReleased() {
        return slot().filter(SlotFacts::released).isPresent();
    }

    public Optional<SlotFacts.Walsender> walsender() {
        return slot().flatMap(SlotFacts::walsender);
    }

    public Optional<OutboxFacts> outbox() {
        return server.value()
                .filter(any -> expected.servesOutbox())
                .map(facts -> facts.outboxes().get(expected.slot()));
    }

    /** The slot's first outbox. */
    public TableName table() {
        return publication().map(facts -> facts.tables(expected).getFirst()).orElse(expected.tableId());
    }

    /** Whether the slot is missing, lost or past the stored offset, so that only the outbox has its undelivered events. */
    boolean hasLostPosition() {
        return slot().map(SlotFacts::isLost).orElse(true) || mismatch().gap().isPresent();
    }

    /** Why the outbox may lack some of those events. A recovery asks the same, unless the connector states that rows are kept. */
    public Optional<String> deletion() {
        boolean stated = publication()
                .filter(facts -> facts.pipeline()
                        .settings()
                        .keyword(RecoveryOption.ROWS_KEPT, "")
                        .equals("true"))
                .isPresent();
        return outbox().flatMap(OutboxFacts::deletion).filter(_ -> !stated && hasLostPosition());
    }

    /** Empty on a standby, whose copy may be outdated. */
    public Optional<SlotRegistration> registration() {
        return server.value()
                .filter(facts -> !facts.inRecovery())
                .map(facts -> facts.registered().get(expected.slot()));
    }

    /** Whether events may have been skipped and not replayed, as {@code outbox_slot} or the slot's memory records. */
    public boolean isReplayPending() {
        return memory.excluded().flatMap(ExcludedRows::fault).isPresent()
                || uncompared().isPresent()
                || server.value()
                        .map(facts -> facts.registered().get(expected.slot()))
                        .filter(SlotRegistration::replayPending)
                        .isPresent();
    }

    /** The rows that await a comparison with Kafka. Empty while rows are still being excluded, which comes first. */
    public Optional<ComparedRows> uncompared() {
        return memory.excluded()
                .flatMap(ExcludedRows::pending)
                .filter(any -> expected.servesOutbox()
                        && publication().flatMap(PublicationFacts::problem).isEmpty());
    }

    /** How many events a comparison has found that the publication omitted. */
    public long omittedEvents() {
        return uncompared().map(ComparedRows::missing).orElse(0L);
    }

    /** The transaction from which to compare rows now. Only a connector that reads its slot can settle a comparison. */
    public Optional<Long> comparisonDue() {
        return uncompared()
                .filter(any -> isSlotActive()
                        && isExpectedPrimary()
                        && connectorFacts().isPresent()
                        && recovery().isEmpty())
                .map(ComparedRows::before);
    }

    /** Empty unless a recovery service watches the slot. */
    public Optional<ServiceReport> recoveryService() {
        return registration().flatMap(SlotRegistration::service);
    }

    public Optional<PublicationFacts> publication() {
        return server.value().map(facts -> facts.publications().get(expected.slot()));
    }

    public Optional<ConnectorFacts> connectorFacts() {
        return connector.facts();
    }

    /** What Connect reports; {@link ReportedState#ABSENT} if the connector was not read. */
    public ReportedState reported() {
        return connectorFacts().map(ConnectorFacts::reported).orElse(ReportedState.ABSENT);
    }

    public Optional<TaskFailure> failure() {
        return connectorFacts().flatMap(ConnectorFacts::firstFailure);
    }

    public boolean isConnectorStopped() {
        return reported().connector() == RunState.STOPPED;
    }

    public Optional<ConnectorOffset> storedOffset() {
        return connectorFacts().flatMap(ConnectorFacts::storedOffset);
    }

    public Optional<Lsn> offsetPosition() {
        return storedOffset().flatMap(ConnectorOffset::farthest);
    }

    public Optional<String> connectFailure() {
        return connector instanceof ConnectorView.Unreachable(Reading<?> failed) ? failed.reason() : Optional.empty();
    }

    public Optional<String> kafkaFailure() {
        return kafka.flatMap(Reading::reason);
    }

    public Optional<Misdirection> misdirection(Misdirection.Kind kind) {
        return misdirection.filter(wrong -> wrong.kind() == kind);
    }

    /** The evidence that the slot only seems to be missing, because the address is that of another database. */
    public Optional<Misdirection> wrongDatabase() {
        return server.value()
                .filter(any -> slot().isEmpty() && otherSlot().isEmpty())
                .flatMap(facts -> Optional.ofNullable(facts.allSlots().get(expected.slot()))
                        .filter(found -> found.slot().logical())
                        .map(found -> Misdirection.ofSlot(
                                found.name(), Steps.inline(found.slot().database())))
                        .or(() -> misdirection(Misdirection.Kind.CONNECTOR)));
    }

    /** Whether neither the monitor nor Connect can read Kafka. One of them alone may have a wrong login or be slow. */
    public boolean isKafkaDown() {
        return kafkaFailure().isPresent() && !connectReadsKafka();
    }

    /** Whether the slot confirms that an unreadable Kafka stops delivery. */
    public boolean isStalledByKafka() {
        return isKafkaDown()
                && slot().filter(found -> !found.active() || isStalledFor(Thresholds.USUAL.stalledAfter()))
                        .isPresent();
    }

    /** Whether Kafka is the likely cause. If Kafka is not monitored, an unreadable offset is the only sign of an outage. */
    boolean pointsToKafka() {
        return isKafkaDown() || (kafka.isEmpty() && connectorFacts().isPresent() && !connectReadsKafka());
    }

    /** Whether Connect can reach Kafka. It reads offsets from there, so any answer to an offset request is proof. */
    public boolean connectReadsKafka() {
        return connectorFacts()
                .map(facts -> facts.offset().value().isPresent())
                .orElse(connector instanceof ConnectorView.Absent);
    }

    /** Whether a heartbeat has reached Kafka since the slot stalled, which shows that the producer and brokers work. */
    boolean heartbeatsArrive() {
        return kafka.flatMap(Reading::value)
                .flatMap(KafkaFacts::newestHeartbeat)
                .filter(beat -> beat.isAfter(
                        memory.stalledSince().plus(cadence.offsetFlush()).plus(IN_FLIGHT)))
                .isPresent();
    }

    /** How late the next heartbeat is; empty if none is expected or none was read. */
    Optional<Duration> heartbeatOverdue() {
        return kafka.flatMap(Reading::value)
                .flatMap(KafkaFacts::newestHeartbeat)
                .filter(beat -> !cadence.heartbeat().isZero() && recovery().isEmpty())
                .map(beat -> Duration.between(beat.plus(cadence.heartbeat()), now))
                .map(late -> late.isNegative() ? Duration.ZERO : late);
    }

    /** Whether the slot's next advance is this late. If Kafka already shows a stall, the usual interval does not apply. */
    boolean isStalledFor(Duration limit) {
        boolean shownByKafka = isKafkaDown()
                || heartbeatOverdue().filter(late -> late.compareTo(limit) >= 0).isPresent();
        return standstill().compareTo(shownByKafka ? limit : limit.plus(cadence.confirmationInterval())) >= 0;
    }

    /**
     * Whether decoding is what delays events. An open transaction can have spill files while the walsender is idle or blocked by its client.
     * For a client that fails in a loop, the server decodes the same WAL at each attempt, so waiting does not help.
     */
    public boolean waitsForDecoding() {
        return beingDecoded
                && !isReconnecting()
                && walsender().filter(SlotFacts.Walsender::isBusy).isPresent();
    }

    /** Whether the offset request succeeded, even if it returned no offset. */
    boolean isOffsetKnown() {
        return connectorFacts().flatMap(facts -> facts.offset().value()).isPresent();
    }

    /** Whether the task is known to rewind or fail after a promotion or restore, and so skips nothing. */
    public boolean taskChecksContinuity() {
        return otherSlot().isEmpty()
                && connectorFacts()
                        .flatMap(facts -> storedOffset().filter(facts.pipeline()::checksHistoryOf))
                        .isPresent();
    }

    /** Whether the slot has not advanced for a while, only because its client has nothing to confirm. */
    public boolean isQuiet() {
        // Only an outbox shows whether changes await the next offset flush.
        Duration usual = expected.servesOutbox() ? IN_FLIGHT : IN_FLIGHT.plus(cadence.confirmationInterval());
        return idleUntil.equals(Optional.of(now))
                && now.isAfter(memory.stalledSince().plus(usual));
    }

    /** The unfinished recovery whose events the task publishes before it streams. */
    public Optional<RecoveryProgress> recovery() {
        return storedOffset().flatMap(RecoveryProgress::of);
    }

    /** Whether the polling relay publishes the outbox, which then needs no slot. */
    public boolean isRelayed() {
        return slot().isEmpty()
                && publication().stream()
                        .flatMap(facts -> facts.catalog().tables().stream())
                        .anyMatch(CatalogTable::ofRelay);
    }

    /** Whether the outbox is set up for Debezium Server, and no Connect cluster is named for the slot. */
    public boolean usesDebeziumServer() {
        return !connector.isWatched()
                && outbox().filter(OutboxFacts::serverOffsets).isPresent();
    }

    /** Why a RUNNING task does not read yet, if the database shows it. */
    public Optional<String> waitReason() {
        if (waitsForDecoding()) {
            return Optional.of(ConnectorCauses.DECODING);
        }
        if (server.value().filter(ServerFacts::inRecovery).isPresent()) {
            return Optional.of("the server is a standby");
        }
        return publication().stream()
                .flatMap(facts -> Checks.run(facts.pipeline(), Facts.none("").with(facts.catalog())).stream())
                .filter(finding -> finding.code().equals(Checks.CUTOVER_PENDING) && finding.blocksDeployment())
                .map(Problem::toString)
                .findFirst();
    }

    /** Whether positions on this server are conclusive. A standby may lag, and another server has unrelated positions. */
    public boolean isExpectedPrimary() {
        return serverChange.isEmpty()
                && !server.value().map(ServerFacts::inRecovery).orElse(true);
    }

    /** The comparison of the stored offset with the slot; empty unless both the database and the connector were read. */
    Optional<OffsetCheck> offsetCheck() {
        return server.value()
                .flatMap(facts -> connectorFacts()
                        .map(found -> new OffsetCheck(
                                found.name(),
                                found.pipeline(),
                                slot().map(SlotFacts::slot),
                                Optional.ofNullable(facts.registered().get(expected.slot())),
                                storedOffset(),
                                new OffsetCheck.History(
                                        facts.systemIdentifier(),
                                        isExpectedPrimary() ? facts.timeline() : 0,
                                        headAfterOffset.orElse(facts.head())))));
    }

    /** The warning that Kafka may have events that the database lost. */
    public Optional<Problem> divergence() {
        return connectorFacts()
                .flatMap(facts -> facts.divergence().map(found -> found.finding(facts.name())))
                .filter(finding -> !expected.accepted().contains(finding.code()));
    }

    /** The slot that the connector reads in place of the expected one. */
    public Optional<String> otherSlot() {
        return connectorFacts().flatMap(facts -> facts.slotOtherThan(expected.slot()));
    }

    public Mismatch mismatch() {
        // Other clients may advance an inactive slot with SQL, or recreate it.
        return expected.isReadByConnector()
                ? Mismatch.of(this, memory.mismatch().orElse(Mismatch.NONE))
                : Mismatch.NONE;
    }

    /** The time without progress while WAL awaits confirmation. */
    public Duration standstill() {
        return Duration.between(
                idleUntil.filter(memory.stalledSince()::isBefore).orElse(memory.stalledSince()), now);
    }
}
