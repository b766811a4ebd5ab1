package io.outboxcdc.health.state;

import io.outboxcdc.health.state.SlotFacts.SlotIdentity;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A slot's history. The state file stores these component names.
 *
 * @param seen whether the slot ever existed
 * @param lastActive unlike {@code inactive_since}, survives a server restart
 * @param progressed when slot or offset last advanced, or there was nothing to confirm
 * @param standbyWaits consecutive samples in which the walsender waited for a standby
 * @param writeWaits consecutive samples in which it waited for its client
 * @param unread the position of the inactive slot
 * @param written the end of the WAL when the slot became inactive
 * @param gone whether the slot existed, but not in the last sample
 * @param excluded empty until the slot was seen with its publication, and in older state files
 */
public record SlotMemory(
        boolean seen,
        Optional<Instant> lastActive,
        Optional<Lsn> confirmed,
        Optional<Lsn> offset,
        Instant progressed,
        Optional<PublicationId> publication,
        int standbyWaits,
        int writeWaits,
        Optional<Lsn> unread,
        Optional<Lsn> written,
        Optional<Mismatch> mismatch,
        Optional<Reader> reader,
        boolean gone,
        Optional<SlotIdentity> identity,
        Optional<ExcludedRows> excluded) {

    /** The name of the wait event in {@code pg_stat_activity}, PostgreSQL 17 and newer. */
    static final String WAITS_FOR_STANDBY = "WaitForStandbyConfirmation";

    /** An OID identifies a publication only within one system and timeline. */
    public record PublicationId(String systemIdentifier, int timeline, long oid) {

        private static PublicationId of(ServerFacts server, long oid) {
            return new PublicationId(server.systemIdentifier(), server.timeline(), oid);
        }
    }

    /** A walsender, and when it was first seen. */
    public record Reader(int pid, Instant since) {}

    public static SlotMemory begin(Instant now) {
        return new SlotMemory(
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                now,
                Optional.empty(),
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty());
    }

    /** Adds a sample. */
    public SlotMemory after(
            Instant now,
            ServerFacts server,
            Optional<SlotFacts> found,
            Optional<ConnectorOffset> storedOffset,
            Optional<PublicationFacts> publicationFacts) {
        Optional<Lsn> newOffset =
                storedOffset.flatMap(ConnectorOffset::farthest).or(() -> offset);
        // A standby shows what its primary had some time ago.
        Optional<PublicationId> id = publicationFacts
                .filter(facts -> !server.inRecovery())
                .flatMap(PublicationFacts::oid)
                .map(oid -> PublicationId.of(server, oid))
                .or(() -> publication);

        // A slot that is being created has no position yet, and must not erase that of its predecessor.
        if (found.flatMap(SlotFacts::confirmed).isEmpty()) {
            Optional<Lsn> last = unread.or(() -> confirmed);
            return new SlotMemory(
                    seen,
                    lastActive,
                    confirmed,
                    newOffset,
                    progressed,
                    id,
                    0,
                    0,
                    last,
                    written,
                    mismatch,
                    Optional.empty(),
                    seen,
                    identity,
                    excluded);
        }
        SlotFacts slot = found.get();
        boolean moved = !slot.confirmed().equals(confirmed) || !newOffset.equals(offset);
        boolean nothingToDo = slot.unconfirmedBytes(server.flushed()) == 0;
        return new SlotMemory(
                true,
                slot.active() ? Optional.of(now) : lastActive,
                slot.confirmed(),
                newOffset,
                // A future time means that the clock was set back.
                moved || nothingToDo || progressed.isAfter(now) ? now : progressed,
                id,
                waits(slot, WAITS_FOR_STANDBY::equals) ? standbyWaits + 1 : 0,
                waits(slot, event -> event.equals("WalSenderWriteData") || event.equals("ClientWrite"))
                        ? writeWaits + 1
                        : 0,
                // Do not track the position on a standby, which advances its inactive slot copies itself.
                slot.hasClient() || server.inRecovery() ? Optional.empty() : slot.confirmed(),
                slot.hasClient() || server.inRecovery()
                        ? Optional.empty()
                        : written.filter(position -> isOf(server, position) && !wasRead(slot))
                                .or(() -> Optional.of(server.flushed())),
                // Check for a recreated slot first, because that can be detected even after a connector has read it.
                recreatedUnregistered(server, slot)
                        .or(() -> advancedWhileInactive(server, slot, newOffset))
                        .map(gap -> mismatch.orElse(Mismatch.NONE).with(gap))
                        .or(() -> mismatch),
                slot.walsender()
                        .map(sender -> reader.filter(before -> before.pid() == sender.pid()
                                        && !before.since().isAfter(now))
                                .orElse(new Reader(sender.pid(), now))),
                false,
                slot.decoding().map(SlotFacts.Decoding::identity).or(() -> identity),
                excludedAfter(
                        server, slot, newOffset.isPresent(), storedOffset.flatMap(ConnectorOffset::publishedSince)));
    }

    private Optional<ExcludedRows> excludedAfter(
            ServerFacts server, SlotFacts slot, boolean hasStreamed, Optional<Long> publishedSince) {
        boolean recorded = Optional.ofNullable(server.registered().get(slot.name()))
                .filter(SlotRegistration::replayPending)
                .isPresent();
        return Optional.ofNullable(server.publications().get(slot.name()))
                .map(facts -> excluded.orElse(ExcludedRows.NONE).after(facts, hasStreamed, publishedSince))
                .or(() -> excluded)
                .map(rows -> recorded ? rows.recorded() : rows);
    }

    /** Whether a task has started and stopped since the previous sample. */
    private boolean wasRead(SlotFacts slot) {
        return !slot.confirmed().equals(confirmed)
                || !slot.decoding().map(SlotFacts.Decoding::identity).equals(identity);
    }

    /** When the stall began, which is never before the client connected. */
    Instant stalledSince() {
        return reader.map(Reader::since)
                .filter(since -> since.isAfter(progressed))
                .orElse(progressed);
    }

    public SlotMemory with(Mismatch now) {
        return with(unread, written, Optional.of(now), excluded);
    }

    public SlotMemory with(ComparisonResult result) {
        return with(unread, written, mismatch, excluded.map(rows -> rows.with(result)));
    }

    /** Applies a promotion or restore, before its first sample. {@code stored} is the offset at that time. */
    public SlotMemory promoted(Instant now, Promotion promotion, Optional<Lsn> stored) {
        return Stream.of(confirmed, stored)
                .flatMap(Optional::stream)
                .max(Lsn::compareTo)
                .filter(reached -> reached.isAfter(promotion.position()))
                .map(reached -> with(mismatch.orElse(Mismatch.NONE)
                        .with(new Mismatch.Skipped(promotion.position(), reached, now, Optional.of(false)))))
                .orElse(this);
    }

    /** Applies a pause in sampling, during which a connector may have advanced the slot. */
    public SlotMemory unseen() {
        return with(Optional.empty(), Optional.empty(), mismatch, excluded);
    }

    private SlotMemory with(
            Optional<Lsn> unread, Optional<Lsn> written, Optional<Mismatch> mismatch, Optional<ExcludedRows> excluded) {
        return new SlotMemory(
                seen,
                lastActive,
                confirmed,
                offset,
                progressed,
                publication,
                standbyWaits,
                writeWaits,
                unread,
                written,
                mismatch,
                reader,
                gone,
                identity,
                excluded);
    }

    /** Whether the position is in this server's history. */
    private boolean isOf(ServerFacts server, Lsn position) {
        return publication
                .map(known -> known.systemIdentifier().equals(server.systemIdentifier())
                        && (known.timeline() == server.timeline() || !position.isAfter(server.head())))
                .orElse(true);
    }

    /** Detects a manual advance. Only an operator advances an inactive slot. This shows even while Connect is unavailable. */
    private Optional<Gap> advancedWhileInactive(ServerFacts server, SlotFacts slot, Optional<Lsn> stored) {
        if (slot.hasClient() || server.inRecovery() || unread.isEmpty()) {
            return Optional.empty();
        }
        Lsn delivered =
                stored.filter(position -> position.isAfter(unread.get())).orElse(unread.get());
        // A task may have started and stopped between two samples.
        Optional<SlotRegistration> known =
                Optional.ofNullable(server.registered().get(slot.name()));
        return slot.confirmed()
                .filter(position -> known.flatMap(SlotRegistration::delivered)
                        .map(position::isAfter)
                        .orElse(true))
                .filter(position -> position.isAfter(delivered))
                .map(position -> new Gap(position, delivered));
    }

    /**
     * Detects a slot that was recreated but not registered, as Debezium does with a missing slot if it has no offset. The
     * documented procedure registers the new slot.
     */
    private Optional<Gap> recreatedUnregistered(ServerFacts server, SlotFacts slot) {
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

    /** Whether the slot was recreated between two samples. */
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
