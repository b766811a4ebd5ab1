package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.catalog.ReplicationSlot;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * A slot with its statistics.
 *
 * @param walStatus reserved, extended, unreserved or lost
 * @param safeWalSize bytes that may still be written before the slot can be lost; empty without a limit and when lost;
 *     negative when the limit is passed
 * @param invalidationReason PostgreSQL 17 and newer
 * @param conflicting PostgreSQL 16 and newer
 */
public record SlotFacts(
        String name,
        ReplicationSlot slot,
        String walStatus,

        OptionalLong safeWalSize,
        long catalogXminAge,
        Optional<String> invalidationReason,
        boolean conflicting,

        Optional<Walsender> walsender,
        Optional<Decoding> decoding) {

    /** A walsender that keeps up is behind by what was written a moment ago. */
    private static final long FAR_BEHIND_BYTES = 64L * 1024 * 1024;

    /**
     * The process that serves the slot's reader.
     *
     * @param pid of the process; another reader, or the same one after it was away, has another
     * @param replyAgeSeconds since the reader last said anything; empty when it never has
     * @param sent how far it has read the WAL for its client
     * @param unsentBytes flushed and not yet sent
     */
    public record Walsender(
            int pid,
            String client,
            OptionalDouble replyAgeSeconds,
            Optional<Lsn> sent,
            long unsentBytes,
            Optional<String> waitEvent) {}

    /**
     * What the decoder has done since its counters were last reset, and what it has on disk.
     *
     * @param spilledOnDisk bytes; PostgreSQL 15 and newer
     */
    public record Decoding(SlotIdentity identity, long spillBytes, OptionalLong spilledOnDisk) {}

    public boolean active() {
        return slot.activePid().isPresent();
    }

    public Optional<Lsn> confirmed() {
        return Lsn.confirmed(slot);
    }

    public boolean isLost() {
        return slot.lost();
    }

    /** Bytes of WAL that the slot holds at a position of the server; a lost slot holds none. */
    public long retainedBytes(Lsn head) {
        return isLost() ? 0 : Lsn.restart(slot).map(head::bytesSince).orElse(0L);
    }

    /** Bytes that the reader has not confirmed yet; a lost slot's reader never will. */
    public long unconfirmedBytes(Lsn flushed) {
        return confirmed().map(flushed::bytesSince).orElse(0L);
    }

    /**
     * Whether the server works for a reader that gets nothing to confirm meanwhile: it puts a large transaction on disk
     * before it sends any of it, or reads WAL that the reader is far behind in. For a new reader it would begin anew.
     *
     * @param sentBefore how far the walsender was one sample ago
     * @param spilledRecently says it where the server does not tell what is on disk
     */
    public boolean isBeingDecoded(Optional<Lsn> sentBefore, long spilledRecently) {
        boolean spilled = decoding.map(work -> work.spilledOnDisk().orElse(spilledRecently) > 0)
                .orElse(false);
        boolean catchesUp = walsender
                .filter(sender -> sender.unsentBytes() > FAR_BEHIND_BYTES)
                .flatMap(Walsender::sent)
                .map(sent -> sentBefore.map(sent::isAfter).orElse(false))
                .orElse(false);
        // What an ended walsender has left on disk is nobody's work.
        return active() && (spilled || catchesUp);
    }

    /** Bytes that are held although the reader has confirmed them. */
    public long heldBeforeConfirmBytes() {
        return confirmed().map(this::retainedBytes).orElse(0L);
    }
}
