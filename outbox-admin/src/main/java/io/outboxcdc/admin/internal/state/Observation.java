package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.model.Pipeline;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * All that one sample says about one expected slot.
 *
 * <p>The order of reading matters and is kept by the sampler: first the slot, then Connect's offset, then the head again.
 * A slot never passes the offset, and an offset never the head, so whichever is read first can only be the smaller.
 *
 * @param connector empty when no connector is watched; an inner empty when its cluster knows no such connector
 * @param headAfterOffset the server's head, read after Connect's offset
 * @param kafka empty when Kafka is not watched
 * @param serverChange what says that this is another server than before
 * @param beingDecoded whether the server works for the reader, which has nothing to confirm meanwhile
 * @param memory what was remembered, this sample included; of the connector what was known before
 */
public record Observation(
        Instant now,
        ExpectedSlot expected,
        Reading<ServerFacts> server,
        Optional<Reading<Optional<ConnectorFacts>>> connector,
        Optional<Lsn> headAfterOffset,
        Optional<Reading<KafkaFacts>> kafka,
        Optional<String> serverChange,
        boolean beingDecoded,
        TimeLag lag,
        SlotMemory memory) {

    /** What was sent before the standstill may arrive in it. */
    private static final Duration ON_ITS_WAY = Duration.ofSeconds(10);

    /** The slot, when the database answered and has one. */
    public Optional<SlotFacts> slot() {
        return server.value().map(facts -> facts.slots().get(expected.slot()));
    }

    /** The publication as it was found. */
    public Optional<PublicationFacts> publication() {
        return server.value().map(facts -> facts.publications().get(expected.slot()));
    }

    /** The connector, when its cluster answered and has it. */
    public Optional<ConnectorFacts> connectorFacts() {
        return connector.flatMap(Reading::value).flatMap(found -> found);
    }

    /** What the connector has stored, when that could be read and there is something. */
    public Optional<StoredOffset> storedOffset() {
        return connectorFacts().flatMap(facts -> facts.offset().value()).flatMap(stored -> stored);
    }

    /**
     * Whether Kafka is what does not answer: neither the monitor hears from it, nor Kafka Connect, which reads the offset from
     * there. One of them alone can have a login that is refused, or a slow moment.
     */
    public boolean isKafkaSilent() {
        return kafka.map(reading -> reading.reason().isPresent()).orElse(false) && !connectHearsFromKafka();
    }

    /** Kafka where it is silent, or where it is not watched and Kafka Connect cannot read the offset from it. */
    boolean pointsToKafka() {
        return isKafkaSilent() || (kafka.isEmpty() && connectorFacts().isPresent() && !connectHearsFromKafka());
    }

    /** Whether Kafka Connect has told the connector's offset, or that there is none. */
    public boolean connectHearsFromKafka() {
        return connectorFacts()
                .map(facts -> facts.offset().value().isPresent())
                .orElse(connector.flatMap(Reading::value).isPresent());
    }

    /** Whether heartbeats have got into Kafka since nothing has moved: then brokers and producer are well. */
    boolean heartbeatsArrive() {
        return kafka.flatMap(Reading::value)
                .flatMap(KafkaFacts::newestHeartbeat)
                .filter(beat -> beat.isAfter(memory.standsStillSince().plus(ON_ITS_WAY)))
                .isPresent();
    }

    /** Whether it is known which position Kafka Connect has stored for the slot's connector, or that it has none. */
    boolean isOffsetTold() {
        return connectorFacts()
                .filter(facts -> facts.offset().value().isPresent())
                .isPresent();
    }

    /** Whether the task is known to go back or fail after a promotion or restore, and so skips nothing. */
    public boolean taskChecksContinuity() {
        return otherSlot().isEmpty()
                && connectorFacts()
                        .flatMap(facts ->
                                storedOffset().filter(offset -> offset.isCheckedBy(Pipeline.of(facts.config()))))
                        .isPresent();
    }

    /** Empty unless both the database and the connector were read. */
    Optional<OffsetCheck> offsetCheck() {
        return server.value()
                .flatMap(facts -> connectorFacts()
                        .map(found -> new OffsetCheck(
                                Pipeline.of(found.config()),
                                slot().map(SlotFacts::slot),
                                Optional.ofNullable(facts.registered().get(expected.slot())),
                                storedOffset(),
                                new OffsetCheck.History(
                                        facts.systemIdentifier(),
                                        facts.inRecovery() || serverChange.isPresent() ? 0 : facts.timeline(),
                                        headAfterOffset.orElse(facts.head())))));
    }

    /** The warning that Kafka may have events that the database lost. */
    public Optional<Finding> divergence() {
        return connectorFacts()
                .flatMap(facts -> facts.divergence().map(found -> found.finding(facts.name())))
                .filter(finding -> !expected.accepted().contains(finding.code()));
    }

    /** The slot that the connector reads in place of the expected one. */
    public Optional<String> otherSlot() {
        return connectorFacts().flatMap(facts -> facts.slotBeside(expected.slot()));
    }

    /** What is wrong between the slot and its connector, as far as anybody knows. */
    public Mismatch mismatch() {
        return Mismatch.of(this, memory.mismatch().orElse(Mismatch.NONE));
    }

    /** How long nothing has moved although there is something to confirm. */
    public Duration standstill() {
        return Duration.between(memory.standsStillSince(), now);
    }
}
