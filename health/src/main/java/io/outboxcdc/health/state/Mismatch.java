package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Disagreements between a slot and its connector. Each persists until a sample of both refutes it. Stored in the state file.
 *
 * @param readerMissing whether a task is or should be running while the slot is inactive
 */
public record Mismatch(Optional<Gap> gap, Optional<Ahead> ahead, boolean readerMissing, Optional<Skipped> skipped) {

    public static final Mismatch NONE = new Mismatch(Optional.empty(), Optional.empty(), false, Optional.empty());

    /** How long skipped WAL is reported. The report must expire, because a manual replay leaves no trace. */
    private static final Duration SKIPPED_REPORTED_FOR = Duration.ofHours(1);

    /** A stored offset past the end of the WAL. */
    public record Ahead(Lsn offset, Lsn head) {

        public long bytes() {
            return offset.minus(head);
        }
    }

    /**
     * WAL that the connector skips because its offset is from a former timeline, or was moved forward.
     *
     * @param from the fork, or the slot's position
     * @param to the offset
     * @param setForward whether an operator moved the offset; empty in older state files
     */
    public record Skipped(Lsn from, Lsn to, Instant seen, Optional<Boolean> setForward) {

        public long bytes() {
            return to.minus(from);
        }

        public String describe() {
            if (setForward.orElse(false)) {
                return "While the connector was stopped, its offset was moved forward to " + to
                        + ", and the slot is at " + from
                        + ": events committed between the two are skipped.";
            }
            return "The server was promoted or restored at position " + from
                    + ", and the connector had already reached " + to
                    + " on the old timeline: events committed between the two are skipped, and Kafka may have events that"
                    + " this server lacks.";
        }

        private boolean isRecent(Instant now) {
            return Duration.between(seen, now).abs().compareTo(SKIPPED_REPORTED_FOR) < 0;
        }
    }

    /** Adds a gap, or extends the known one. */
    Mismatch with(Gap found) {
        Lsn offset = gap.map(Gap::offset).orElse(found.offset());
        boolean recreated = found.madeAnew() || gap.map(Gap::madeAnew).orElse(false);
        return new Mismatch(Optional.of(new Gap(found.slot(), offset, recreated)), ahead, readerMissing, skipped);
    }

    Mismatch with(Skipped found) {
        return new Mismatch(gap, ahead, readerMissing, Optional.of(found));
    }

    /** The mismatches of a sample, and the earlier ones that it does not refute. */
    static Mismatch of(Observation sample, Mismatch before) {
        if (!sample.connector().isWatched()) {
            return new Mismatch(
                    recreationGap(sample, before), Optional.empty(), false, skipped(sample, before, Optional.empty()));
        }
        if (sample.offsetCheck().filter(OffsetCheck::isForked).isPresent()) {
            return new Mismatch(
                    gap(sample, before), Optional.empty(), isReaderMissing(sample, before), Optional.empty());
        }
        Optional<Ahead> ahead = ahead(sample, before);
        return new Mismatch(
                gap(sample, before), ahead, isReaderMissing(sample, before), skipped(sample, before, ahead));
    }

    /**
     * The WAL that the connector skips. It is remembered, because the evidence disappears once the WAL passes the offset, and
     * cleared when the offset is deleted or rewound.
     */
    private static Optional<Skipped> skipped(Observation sample, Mismatch before, Optional<Ahead> ahead) {
        return before.skipped
                .filter(found -> found.isRecent(sample.now()) || sample.isConnectorStopped())
                .filter(found -> !isRegisteredSince(sample, found.from()))
                .filter(found -> !sample.isOffsetKnown()
                        || sample.offsetPosition()
                                .filter(offset -> offset.isAfter(found.from()))
                                .isPresent())
                .or(() -> ahead.filter(found -> sample.isExpectedPrimary())
                        .map(found -> new Skipped(found.head(), found.offset(), sample.now(), Optional.of(false))))
                .filter(found -> found.setForward().orElse(false) || !sample.taskChecksContinuity())
                .or(() -> offsetMovedForward(sample));
    }

    /** Detects that an operator moved the offset forward, which is possible only while the connector is stopped. */
    private static Optional<Skipped> offsetMovedForward(Observation sample) {
        Optional<Lsn> written = sample.memory().written();
        Optional<Lsn> slot = sample.slot().flatMap(SlotFacts::confirmed);
        return sample.offsetPosition()
                .filter(offset -> written.isPresent() && offset.isAfter(written.get()) && slot.isPresent())
                // An offset that the slot has confirmed, or that a task has recorded, skips nothing.
                .filter(offset -> offset.isAfter(slot.get()))
                .filter(offset -> sample.registration()
                        .flatMap(SlotRegistration::delivered)
                        .map(offset::isAfter)
                        .orElse(true))
                .filter(offset -> sample.isConnectorStopped() && !startsAtSlot(sample))
                .map(offset -> new Skipped(slot.get(), offset, sample.now(), Optional.of(true)));
    }

    /** Our task does not resume at an offset that was read from another slot. */
    private static boolean startsAtSlot(Observation sample) {
        return sample.connectorFacts()
                .filter(facts -> facts.pipeline().usesOutboxConnector())
                .flatMap(ConnectorFacts::storedOffset)
                .flatMap(offset -> offset.slotOtherThan(sample.expected().slot()))
                .isPresent();
    }

    private static Optional<Gap> gap(Observation sample, Mismatch before) {
        if (sample.otherSlot().isPresent()) {
            return Optional.empty();
        }
        Optional<Gap> recreated = recreationGap(sample, before);
        if (recreated.isPresent()) {
            return recreated;
        }
        // Deleting the offset hides the gap without closing it.
        return sample.storedOffset().isPresent() && sample.slot().isPresent()
                ? sample.offsetCheck().flatMap(OffsetCheck::gap)
                : before.gap.filter(found -> !isReplayed(sample, found));
    }

    /** Whether a recovery has closed the gap. A recovery registers the slot at the position where its replay begins. */
    private static boolean isReplayed(Observation sample, Gap gap) {
        return sample.registration()
                .filter(registration ->
                        !registration.replayPending() && !gap.slot().isAfter(registration.established()))
                .isPresent();
    }

    private static Optional<Gap> recreationGap(Observation sample, Mismatch before) {
        return before.gap.filter(Gap::madeAnew).filter(found -> !isRegisteredSince(sample, found.offset()));
    }

    /** Whether the slot was registered after this position, as a replay does. */
    private static boolean isRegisteredSince(Observation sample, Lsn delivered) {
        return sample.server()
                .value()
                .map(server -> server.registered().get(sample.expected().slot()))
                .filter(registration -> registration.position().isAfter(delivered))
                .isPresent();
    }

    private static Optional<Ahead> ahead(Observation sample, Mismatch before) {
        if (sample.otherSlot().isPresent()) {
            return Optional.empty();
        }
        Optional<Lsn> head = sample.headAfterOffset();
        if (head.isEmpty() || !sample.isOffsetKnown() || sample.offsetCheck().isEmpty()) {
            return before.ahead;
        }
        return sample.offsetCheck().flatMap(OffsetCheck::ahead).map(offset -> new Ahead(offset, head.get()));
    }

    /**
     * Whether a task should be reading the inactive slot. A Kafka outage does not count, because it stops all tasks and has its
     * own alert.
     */
    private static boolean isReaderMissing(Observation sample, Mismatch before) {
        Optional<ConnectorFacts> connector = sample.connectorFacts();
        if (connector.isPresent() && sample.reported().connector() != RunState.RUNNING) {
            return false;
        }
        Optional<Boolean> read = sample.slot().map(SlotFacts::hasClient);
        boolean stillMissing = before.readerMissing && !read.orElse(false);
        if (connector.isEmpty() || sample.isKafkaDown()) {
            return stillMissing;
        }
        boolean noTaskRuns =
                !sample.reported().isRunning() && !sample.reported().hasFailed();
        boolean unread = sample.server().value().isPresent() ? !read.orElse(true) : stillMissing;
        return noTaskRuns || (connector.get().reported().isRunning() && unread);
    }

    /** The gap to alert on. One that a running recovery is about to close is held back, and reappears if the recovery dies. */
    public static Optional<Gap> unattendedGap(Observation sample) {
        // The database is read first, so a connector that the recovery has just resumed can appear beside an idle slot.
        boolean recovering = (sample.isConnectorStopped()
                        || (!sample.isSlotActive() && sample.failure().isEmpty()))
                && sample.registration()
                        .filter(known -> known.replayPending() && known.recovering())
                        .isPresent();
        return recovering ? Optional.empty() : sample.mismatch().gap();
    }
}
