package io.outboxcdc.router.internal.continuity;

import io.outboxcdc.router.internal.continuity.Decision.Abandoned;
import io.outboxcdc.router.internal.continuity.Decision.Code;
import io.outboxcdc.router.internal.continuity.Decision.CreateSlot;
import io.outboxcdc.router.internal.continuity.Decision.Fail;
import io.outboxcdc.router.internal.continuity.Decision.Resume;
import io.outboxcdc.router.internal.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.continuity.Decision.TrustSlot;
import io.outboxcdc.router.internal.continuity.Decision.Wait;
import io.outboxcdc.router.internal.continuity.ServerFacts.Registration;
import io.outboxcdc.router.internal.continuity.ServerFacts.Slot;
import io.outboxcdc.router.internal.offset.StoredPosition;
import io.outboxcdc.router.internal.offset.StoredPosition.Kind;
import org.postgresql.replication.LogSequenceNumber;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/**
 * Decides where reading skips no event. An LSN means something only within one server history, so the offset is used only as far
 * as the server bears it out. In doubt a duplicate is better than a gap. Changes nothing.
 *
 * @param stored empty if Connect has no offset
 * @param slotMayLead whether the settings let the slot pass the offset
 * @param contents empty if the output plugin is not pgoutput
 */
record Continuity(Map<String, ?> stored, ServerFacts server, boolean slotMayLead, Optional<SlotContents> contents) {

    Decision decide() throws SQLException {
        if (server.slot().filter(Slot::lost).isPresent()) {
            return new Fail(Code.SLOT_LOST, "is invalidated, so its undelivered events cannot be streamed");
        }
        Decision decision =
                server.slot().isEmpty() ? withoutSlot() : withSlot(server.slot().get());
        // During a failover the address can lead to a standby, whose WAL and slots are not final.
        if (server.standby() && decision instanceof Fail fail) {
            return new Wait("the server is a standby, where the slot " + fail.problem());
        }
        return decision;
    }

    static String text(long lsn) {
        return LogSequenceNumber.valueOf(lsn).asString();
    }

    private Decision withoutSlot() {
        return stored.isEmpty() && server.registration().isEmpty()
                ? new CreateSlot()
                : new Fail(
                        Code.SLOT_MISSING, "does not exist, and a new slot would skip the events written without one");
    }

    private Decision withSlot(Slot slot) throws SQLException {
        if (slot.active()) {
            return new Wait("the slot is active for another client");
        }
        OffsetLabels labels = new OffsetLabels(stored);
        if (labels.isOfAnotherSystem(server)) {
            return new Fail(
                    Code.OFFSET_OF_ANOTHER_SERVER,
                    "is on system " + server.systemId() + ", but the stored offset is from another PostgreSQL cluster");
        }
        Optional<StoredPosition> offset = StoredPosition.of(stored);
        if (offset.isEmpty()) {
            return withoutOffset(slot.confirmed());
        }
        if (server.standby() && offset.get().farthest() > server.end()) {
            return new Wait("the server is a standby that has not replayed the stored offset yet");
        }
        return withOffset(slot.confirmed(), offset.get(), labels.fork(server));
    }

    private Decision withoutOffset(long slot) {
        Registration known = server.registration().orElse(null);
        if (known == null || known.accountsFor(slot) || known.movedOnPurpose()) {
            return startAt(slot, Optional.empty());
        }
        // Where the task cannot record its position, an earlier reader is the likely cause.
        boolean unrecorded = (slotMayLead || !known.recordable()) && !known.neverDecoded() && !known.replayPending();
        return unrecorded ? startAt(slot, Optional.empty()) : gap(slot, Math.max(known.at(), known.delivered()));
    }

    private Decision withOffset(long slot, StoredPosition offset, Optional<Long> fork) throws SQLException {
        long shared = Math.min(offset.commit(), fork.orElse(server.end()));
        SkippedRange skipped = new SkippedRange(contents.orElse(upTo -> Optional.empty()), offset, slot, shared);
        if (slot > shared) {
            return skipped.precedesOffsetTransaction(server.end()) ? new Resume(slot) : slotAhead(slot, shared, offset);
        }
        // The transaction that the offset lies in may have committed after a fork.
        boolean mayBeAbandoned = fork.isPresent() && offset.kind() == Kind.IN_TRANSACTION;
        boolean matches = (offset.kind() == Kind.START || contents.isEmpty())
                ? !skipped.hasLaterCommit()
                : skipped.endsAtOffset();
        if (shared == offset.commit()
                && ((matches && !mayBeAbandoned) || skipped.precedesOffsetTransaction(server.end()))) {
            return new Resume(shared);
        }
        // Timeline ids are reused after a restore, so the commit times have to agree with the fork.
        if (fork.isPresent() && !skipped.hasLaterCommit() && (shared < offset.commit() || matches)) {
            Abandoned abandoned = new Abandoned(fork.get(), Math.max(fork.get(), offset.farthest()));
            return new StartAt(shared, skipped.latestCommitMicros(), Optional.of(abandoned));
        }
        if (skipped.beginsBeforeOffset()
                || server.registration()
                        .filter(known -> known.accountsFor(slot))
                        .isPresent()) {
            return startAt(slot, Optional.of(new Abandoned(slot, offset.farthest())));
        }
        return new Fail(
                Code.OFFSET_GAP,
                "does not contain the stored offset " + text(offset.commit())
                        + ", as after a restore, and nothing shows that the events before its position " + text(slot)
                        + " were delivered");
    }

    private Decision slotAhead(long slot, long shared, StoredPosition offset) {
        // With at-least-once, a worker that was frozen can overwrite its successor's offset with an older one.
        if (server.registration().filter(known -> slot <= known.delivered()).isPresent()) {
            return startAt(slot, Optional.empty());
        }
        boolean allowed = slotMayLead || new OffsetLabels(stored).slotMayLead();
        return allowed && shared == offset.commit() ? new TrustSlot(slot) : gap(slot, shared);
    }

    private Decision startAt(long slot, Optional<Abandoned> abandoned) {
        return new StartAt(slot, server.nowMicros(), abandoned);
    }

    private static Decision gap(long slot, long delivered) {
        return new Fail(
                Code.OFFSET_GAP, "is at " + text(slot) + ", but delivery is established only up to " + text(delivered));
    }
}
