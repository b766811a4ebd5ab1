package io.outboxcdc.admin.internal.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What is wrong between a slot and its connector. Each finding goes on until both have been read and show that it is over: while
 * Kafka Connect does not answer, has lost its offsets from sight or does not know the connector, nobody can tell.
 *
 * @param gap the slot is beyond what the connector has stored
 * @param ahead the connector has stored what the server has not written
 * @param readerMissing whether a task says that it runs, or should run, and the slot has no reader
 * @param skipped what the reader has passed over since the server was promoted or restored, or its offset was set forward
 */
public record Mismatch(Optional<Gap> gap, Optional<Ahead> ahead, boolean readerMissing, Optional<Skipped> skipped) {

    /** All is well, or nothing is known yet. */
    public static final Mismatch NONE = new Mismatch(Optional.empty(), Optional.empty(), false, Optional.empty());

    /** Nothing shows that somebody has sent again what was skipped. */
    private static final Duration SKIPPED_IS_NEWS = Duration.ofHours(1);

    /**
     * A stored position beyond the end of the server's WAL.
     *
     * @param offset the farthest stored position
     * @param head the end of the WAL
     */
    public record Ahead(Lsn offset, Lsn head) {

        /** The WAL that would have to be written before anything is delivered again. */
        public long bytes() {
            return offset.minus(head);
        }
    }

    /**
     * WAL of which no event is delivered: that of a new primary before the position that the reader had reached on the former one,
     * although the server may have written past it before anybody could see the position ahead; and what somebody has set the
     * connector's offset past.
     *
     * @param from where the new primary's own WAL begins, or where the slot stands
     * @param to what the reader had reached, or was told to have reached
     * @param seen when that was found
     * @param setForward whether somebody has set the offset forward; empty in files of former versions, which did not look for it
     */
    public record Skipped(Lsn from, Lsn to, Instant seen, Optional<Boolean> setForward) {

        /** The WAL that is skipped. */
        public long bytes() {
            return to.minus(from);
        }

        /** What has happened, as a sentence. */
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

        private boolean isNews(Instant now) {
            return Duration.between(seen, now).abs().compareTo(SKIPPED_IS_NEWS) < 0;
        }
    }

    /** The same with a gap, or with the one that is known grown. */
    Mismatch with(Gap found) {
        Lsn offset = gap.map(Gap::offset).orElse(found.offset());
        boolean madeAnew = found.madeAnew() || gap.map(Gap::madeAnew).orElse(false);
        return new Mismatch(Optional.of(new Gap(found.slot(), offset, madeAnew)), ahead, readerMissing, skipped);
    }

    /** The same with what is skipped after a promotion. */
    Mismatch with(Skipped found) {
        return new Mismatch(gap, ahead, readerMissing, Optional.of(found));
    }

    /** What a sample shows, and what it does not refute of what was seen before. */
    static Mismatch of(Observation sample, Mismatch before) {
        if (sample.connector().isEmpty()) {
            return new Mismatch(
                    madeAnew(sample, before), Optional.empty(), false, skipped(sample, before, Optional.empty()));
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
     * Over as soon as the connector's offset is deleted or set back, and it reads from where the slot stands. What the server writes up to
     * an offset that lies ahead is skipped, and nothing shows it any more once the WAL has passed that.
     */
    private static Optional<Skipped> skipped(Observation sample, Mismatch before, Optional<Ahead> ahead) {
        return before.skipped
                .filter(found -> found.isNews(sample.now()) || isStopped(sample))
                .filter(found -> !isRegisteredSince(sample, found.from()))
                .filter(found -> !sample.isOffsetTold()
                        || sample.storedOffset()
                                .flatMap(StoredOffset::farthest)
                                .filter(offset -> offset.isAfter(found.from()))
                                .isPresent())
                .or(() -> ahead.filter(found -> isWrittenHere(sample))
                        .map(found -> new Skipped(found.head(), found.offset(), sample.now(), Optional.of(false))))
                .filter(found -> found.setForward().orElse(false) || !sample.taskChecksContinuity())
                .or(() -> setForward(sample));
    }

    /** Kafka Connect lets nobody alter the offsets of a connector that runs. */
    private static Optional<Skipped> setForward(Observation sample) {
        Optional<Lsn> written = sample.memory().written();
        Optional<Lsn> slot = sample.slot().flatMap(SlotFacts::confirmed);
        return sample.storedOffset()
                .flatMap(StoredOffset::farthest)
                .filter(offset -> written.isPresent() && offset.isAfter(written.get()) && slot.isPresent())
                .filter(offset -> isStopped(sample))
                .map(offset -> new Skipped(slot.get(), offset, sample.now(), Optional.of(true)));
    }

    /** A standby may only be late, and of another server nobody knows which one is right. */
    private static boolean isWrittenHere(Observation sample) {
        return sample.serverChange().isEmpty()
                && sample.server()
                        .value()
                        .filter(server -> !server.inRecovery())
                        .isPresent();
    }

    /** Then nothing is skipped yet. */
    static boolean isStopped(Observation sample) {
        return sample.connectorFacts()
                .filter(connector -> connector.state().equals("STOPPED"))
                .isPresent();
    }

    private static Optional<Gap> gap(Observation sample, Mismatch before) {
        if (sample.otherSlot().isPresent()) {
            return Optional.empty();
        }
        Optional<Gap> madeAnew = madeAnew(sample, before);
        if (madeAnew.isPresent()) {
            return madeAnew;
        }
        // One that was deleted no longer shows the gap, and has not closed it.
        return sample.storedOffset().isPresent() && sample.slot().isPresent()
                ? sample.offsetCheck().flatMap(OffsetCheck::gap)
                : before.gap.filter(found -> !isReplayed(sample, found));
    }

    /** A recovery registers the slot at the position where its replay begins. */
    private static boolean isReplayed(Observation sample, Gap gap) {
        return PendingReplay.registration(sample)
                .filter(registration ->
                        !registration.replayPending() && !gap.slot().isAfter(registration.established()))
                .isPresent();
    }

    /** Known by the slot alone. */
    private static Optional<Gap> madeAnew(Observation sample, Mismatch before) {
        return before.gap.filter(Gap::madeAnew).filter(found -> !isRegisteredSince(sample, found.offset()));
    }

    /** Whether a slot that was made behind this position is registered for upkeep, as it is when events were sent again. */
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
        if (head.isEmpty() || !sample.isOffsetTold() || sample.offsetCheck().isEmpty()) {
            return before.ahead;
        }
        return sample.offsetCheck().flatMap(OffsetCheck::ahead).map(offset -> new Ahead(offset, head.get()));
    }

    /** It is dead, or does not get in. Without Kafka no task runs, and that has an alert of its own. */
    private static boolean isReaderMissing(Observation sample, Mismatch before) {
        Optional<ConnectorFacts> connector = sample.connectorFacts();
        if (connector.isPresent() && !connector.get().state().equals("RUNNING")) {
            return false;
        }
        Optional<Boolean> read = sample.slot().map(SlotFacts::active);
        boolean stillMissing = before.readerMissing && !read.orElse(false);
        if (connector.isEmpty() || sample.isKafkaSilent()) {
            return stillMissing;
        }
        boolean noTaskRuns =
                !connector.get().saysRunning() && connector.get().failedTasks().isEmpty();
        boolean unread = sample.server().value().isPresent() ? !read.orElse(true) : stillMissing;
        return noTaskRuns || (connector.get().saysRunning() && unread);
    }
}
