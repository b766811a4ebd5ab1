package io.outboxcdc.admin.internal.state;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is remembered of a slot from one sample to the next, and over a restart of the monitor. PostgreSQL's own
 * {@code inactive_since} begins anew with each start of the server.
 *
 * @param seen whether the slot was ever there
 * @param lastActive when it last had a reader
 * @param confirmed the reader's last confirmation
 * @param offset the farthest position that Connect had stored
 * @param progressed when one of the two last moved, or when there was nothing to confirm
 * @param publication the publication that was there last
 * @param publicationMadeAnew the server's position when a publication of the same name was found to be another one; until
 *     the slot is past it, rows written between the two are stuck or skipped
 * @param standbyWaits samples in a row in which the walsender waited for a standby
 * @param writeWaits samples in a row in which the walsender could not write to its client
 * @param unread where the slot stood when it was last seen without a reader; empty while it has one
 * @param written the end of the WAL when the slot was first seen without a reader, who has got nothing beyond; empty while it has one
 * @param mismatch what was wrong between the slot and its connector
 * @param reader who reads the slot; empty while nobody does
 * @param gone whether the slot was there, and was not when the server was last read
 * @param identity of the slot that was there last; empty where the server does not tell, and in files of former versions
 */
public record SlotMemory(
        boolean seen,
        Optional<Instant> lastActive,
        Optional<Lsn> confirmed,
        Optional<Lsn> offset,
        Instant progressed,
        Optional<PublicationId> publication,
        Optional<Lsn> publicationMadeAnew,
        int standbyWaits,
        int writeWaits,
        Optional<Lsn> unread,
        Optional<Lsn> written,
        Optional<Mismatch> mismatch,
        Optional<Reader> reader,
        boolean gone,
        Optional<SlotIdentity> identity) {

    /** The name of the wait event in {@code pg_stat_activity}, PostgreSQL 17 and newer. */
    static final String WAITS_FOR_STANDBY = "WaitForStandbyConfirmation";

    /**
     * A publication, whatever its name. Another server gives the same one another number, and so may one that was restored to a
     * time before it was made.
     */
    public record PublicationId(String systemIdentifier, int timeline, long oid) {

        private static PublicationId of(ServerFacts server, long oid) {
            return new PublicationId(server.systemIdentifier(), server.timeline(), oid);
        }

        private boolean isReplacedBy(PublicationId other) {
            return oid != other.oid && timeline == other.timeline && systemIdentifier.equals(other.systemIdentifier);
        }
    }

    /** A reader, by the process that serves it, and when it was first seen. */
    public record Reader(int pid, Instant since) {}

    /** Nothing is known yet. */
    public static SlotMemory begin(Instant now) {
        return new SlotMemory(
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now,
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());
    }

    /** What is remembered after a sample; a database that did not answer changes nothing. */
    public SlotMemory after(
            Instant now,
            ServerFacts server,
            Optional<SlotFacts> found,
            Optional<StoredOffset> storedOffset,
            Optional<PublicationFacts> publicationFacts) {
        Optional<Lsn> newOffset = storedOffset.flatMap(StoredOffset::farthest).or(() -> offset);
        // A standby shows what its primary had some time ago.
        Optional<PublicationId> id = publicationFacts
                .filter(facts -> !server.inRecovery())
                .flatMap(PublicationFacts::oid)
                .map(oid -> PublicationId.of(server, oid))
                .or(() -> publication);
        Optional<Lsn> anew = publicationMadeAnew.filter(position -> isOf(server, position));
        if (found.isEmpty()) {
            Optional<Lsn> last = unread.or(() -> confirmed);
            return new SlotMemory(
                    seen,
                    lastActive,
                    confirmed,
                    newOffset,
                    progressed,
                    id,
                    anew,
                    0,
                    0,
                    last,
                    written,
                    mismatch,
                    Optional.empty(),
                    seen,
                    identity);
        }
        SlotFacts slot = found.get();
        boolean moved = !slot.confirmed().equals(confirmed) || !newOffset.equals(offset);
        boolean nothingToDo = slot.unconfirmedBytes(server.flushed()) == 0;
        boolean madeAnew = id.flatMap(next -> publication.filter(before -> before.isReplacedBy(next)))
                .isPresent();
        return new SlotMemory(
                true,
                slot.active() ? Optional.of(now) : lastActive,
                slot.confirmed(),
                newOffset,
                // One that lies ahead is of a clock that was set back since.
                moved || nothingToDo || progressed.isAfter(now) ? now : progressed,
                id,
                (madeAnew ? Optional.of(server.head()) : anew)
                        .filter(position -> slot.confirmed()
                                .map(reached -> position.isAfter(reached))
                                .orElse(true)),
                waits(slot, WAITS_FOR_STANDBY::equals) ? standbyWaits + 1 : 0,
                waits(slot, event -> event.equals("WalSenderWriteData") || event.equals("ClientWrite"))
                        ? writeWaits + 1
                        : 0,
                // A standby moves its copies itself.
                slot.active() || server.inRecovery() ? Optional.empty() : slot.confirmed(),
                slot.active() || server.inRecovery()
                        ? Optional.empty()
                        : written.filter(position -> isOf(server, position)).or(() -> Optional.of(server.flushed())),
                // First what lasts: a slot that was made by hand looks moved only until a connector reads it.
                madeInSilence(server, slot)
                        .or(() -> movedUnread(server, slot, newOffset))
                        .map(gap -> mismatch.orElse(Mismatch.NONE).with(gap))
                        .or(() -> mismatch),
                slot.walsender()
                        .map(sender -> reader.filter(before -> before.pid() == sender.pid()
                                        && !before.since().isAfter(now))
                                .orElse(new Reader(sender.pid(), now))),
                false,
                slot.decoding().map(SlotFacts.Decoding::identity).or(() -> identity));
    }

    /** Since when the reader could have moved something; one that has just come back is not to blame for the time without it. */
    Instant standsStillSince() {
        return reader.map(Reader::since)
                .filter(since -> since.isAfter(progressed))
                .orElse(progressed);
    }

    /** The same, with what is wrong between the slot and its connector now. */
    public SlotMemory with(Mismatch now) {
        return new SlotMemory(
                seen,
                lastActive,
                confirmed,
                offset,
                progressed,
                publication,
                publicationMadeAnew,
                standbyWaits,
                writeWaits,
                unread,
                written,
                Optional.of(now),
                reader,
                gone,
                identity);
    }

    /**
     * The same after the server was promoted or restored, before a sample of it is added.
     *
     * @param stored the farthest position that Connect had stored by then; empty when that is not known
     */
    public SlotMemory promoted(Instant now, Promotion promotion, Optional<Lsn> stored) {
        return Stream.of(confirmed, stored)
                .flatMap(Optional::stream)
                .max(Lsn::compareTo)
                .filter(reached -> reached.isAfter(promotion.position()))
                .map(reached -> with(mismatch.orElse(Mismatch.NONE)
                        .with(new Mismatch.Skipped(promotion.position(), reached, now, Optional.of(false)))))
                .orElse(this);
    }

    /** The same after a time in which nobody looked: a connector can have come, moved the slot and gone. */
    public SlotMemory unseen() {
        return new SlotMemory(
                seen,
                lastActive,
                confirmed,
                offset,
                progressed,
                publication,
                publicationMadeAnew,
                standbyWaits,
                writeWaits,
                Optional.empty(),
                Optional.empty(),
                mismatch,
                reader,
                gone,
                identity);
    }

    /** Whether a position is one of this server: not of another one, nor of WAL that a restore has left out. */
    private boolean isOf(ServerFacts server, Lsn position) {
        return publication
                .map(known -> known.systemIdentifier().equals(server.systemIdentifier())
                        && (known.timeline() == server.timeline() || !position.isAfter(server.head())))
                .orElse(true);
    }

    /** Without a reader only a person moves a slot. It may be that Kafka Connect can tell of it only later. */
    private Optional<Gap> movedUnread(ServerFacts server, SlotFacts slot, Optional<Lsn> stored) {
        if (slot.active() || server.inRecovery() || unread.isEmpty()) {
            return Optional.empty();
        }
        Lsn delivered =
                stored.filter(position -> position.isAfter(unread.get())).orElse(unread.get());
        return slot.confirmed()
                .filter(position -> position.isAfter(delivered))
                .map(position -> new Gap(position, delivered));
    }

    /**
     * A connector without a stored position makes the slot that is missing, and begins with what comes next. One that was made by the
     * documented way is registered anew.
     */
    private Optional<Gap> madeInSilence(ServerFacts server, SlotFacts slot) {
        Optional<Lsn> delivered = Stream.of(unread, confirmed, offset)
                .flatMap(Optional::stream)
                .max(Lsn::compareTo)
                .filter(position -> (gone || isReplacedBy(slot)) && !server.inRecovery() && isOf(server, position));
        Optional<Lsn> registered =
                Optional.ofNullable(server.registered().get(slot.name())).map(SlotRegistration::position);
        return delivered
                .filter(position ->
                        registered.filter(known -> !known.isAfter(position)).isPresent())
                .flatMap(position -> slot.confirmed()
                        .filter(made -> made.isAfter(position))
                        .map(made -> new Gap(made, position, true)));
    }

    /** Dropped and made between two samples. */
    private boolean isReplacedBy(SlotFacts slot) {
        return identity.flatMap(before ->
                        slot.decoding().map(SlotFacts.Decoding::identity).filter(before::isReplacedBy))
                .isPresent();
    }

    private static boolean waits(SlotFacts slot, Predicate<String> event) {
        return slot.walsender()
                .flatMap(SlotFacts.Walsender::waitEvent)
                .filter(event)
                .isPresent();
    }
}
