package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A slot with its statistics.
 *
 * @param walStatus reserved, extended, unreserved or lost
 * @param safeWalSize bytes that may still be written before the slot can be lost; empty without a limit and when lost;
 *     negative when the limit is passed
 * @param invalidationReason PostgreSQL 17 and newer
 * @param conflicting PostgreSQL 16 and newer
 * @param released whether its task has closed the replication connection until it can deliver again
 * @param inactiveSeconds PostgreSQL 17 and newer; empty while the slot is active, and if it cannot time out
 */
public record SlotFacts(
        String name,
        ReplicationSlot slot,
        String walStatus,

        OptionalLong safeWalSize,
        long catalogXminAge,
        Optional<String> invalidationReason,
        boolean conflicting,
        boolean temporary,

        Optional<Walsender> walsender,
        Optional<Decoding> decoding,
        boolean released,
        OptionalDouble inactiveSeconds) {

    /** A backlog larger than a walsender has while it keeps up. */
    private static final long FAR_BEHIND_BYTES = 64L * 1024 * 1024;

    private static final Pattern TABLE_SYNC = Pattern.compile("pg_\\d+_sync_\\d+_\\d+");

    /** The wait events of decoding's own disk I/O. PostgreSQL 17 renamed WALRead to WalRead. */
    private static final Pattern DECODING_IO =
            Pattern.compile("Reorder.*|Snapbuild.*|WalRead", Pattern.CASE_INSENSITIVE);

    /**
     * The server process that streams the slot.
     *
     * @param pid changes with each connection
     * @param replyAgeSeconds since the client's last reply; empty before the first
     * @param unsentBytes flushed but not yet sent
     * @param flushLagSeconds how long a sent transaction had awaited confirmation at the last reply; 0 if none did
     */
    public record Walsender(
            int pid,
            String client,
            OptionalDouble replyAgeSeconds,
            Optional<Lsn> sent,
            long unsentBytes,
            Optional<String> waitEvent,
            double connectedSeconds,
            double flushLagSeconds) {

        /** Whether it has WAL to decode, and waits for nothing but its own disk I/O. */
        boolean isBusy() {
            return unsentBytes > 0
                    && waitEvent
                            .map(event -> DECODING_IO.matcher(event).matches())
                            .orElse(true);
        }
    }

    /** Decoding statistics. {@code spilledOnDisk} needs PostgreSQL 15. */
    public record Decoding(SlotIdentity identity, long spillBytes, OptionalLong spilledOnDisk) {}

    public boolean active() {
        return slot.activePid().isPresent();
    }

    /** Whether a client reads it, or will reconnect by itself. */
    public boolean hasClient() {
        return active() || released;
    }

    /** A physical slot has one position: what its client has flushed. */
    public Optional<Lsn> confirmed() {
        return slot.logical() ? slot.confirmed() : slot.restart();
    }

    /** Whether the walsender cannot send its last message. While it streams, a full socket shows as WalSenderWriteData instead. */
    public boolean isExitBlocked() {
        return walsender.flatMap(Walsender::waitEvent).equals(Optional.of("ClientWrite"));
    }

    /** Whether a subscription created it to copy a table. */
    boolean copiesTable() {
        return name.startsWith("pg_") && TABLE_SYNC.matcher(name).matches();
    }

    public boolean isLost() {
        return slot.lost();
    }

    public long retainedBytes(Lsn head) {
        return isLost() ? 0 : slot.restart().map(head::bytesSince).orElse(0L);
    }

    public long unconfirmedBytes(Lsn flushed) {
        return confirmed().map(flushed::bytesSince).orElse(0L);
    }

    /**
     * Whether the server is decoding a large transaction or reading old WAL. A reconnect would restart that work.
     *
     * @param sentBefore the walsender's position in the previous sample
     * @param spilledRecently used if the server does not report spill files
     */
    public boolean isBeingDecoded(Optional<Lsn> sentBefore, long spilledRecently) {
        boolean spilled = decoding.map(work -> work.spilledOnDisk().orElse(spilledRecently) > 0)
                .orElse(false);
        boolean catchesUp = walsender
                .filter(sender -> sender.unsentBytes() > FAR_BEHIND_BYTES)
                .flatMap(Walsender::sent)
                .map(sent -> sentBefore.map(sent::isAfter).orElse(false))
                .orElse(false);
        // The sent position stays at a large transaction's commit record until all its rows are filtered, whether or
        // not they were spilled.
        boolean atCommit = sentBefore.isPresent()
                && walsender.filter(Walsender::isBusy).flatMap(Walsender::sent).equals(sentBefore);
        // A walsender that has exited may leave spill files behind.
        return active() && (spilled || catchesUp || atCommit);
    }

    /** WAL that is confirmed but still retained. */
    public long heldBeforeConfirmBytes() {
        return confirmed().map(this::retainedBytes).orElse(0L);
    }

    /**
     * Slots have no id, so a recreated one is recognized by a drop in {@code pg_stat_replication_slots.total_txns}.
     *
     * @param countedSince changes when the statistics are reset or lost in a crash
     */
    public record SlotIdentity(String countedSince, long transactions) {

        /** Whether the slot was recreated. This cannot be detected if the old slot had decoded nothing. */
        boolean isReplacedBy(SlotIdentity later) {
            return countedSince.equals(later.countedSince) && later.transactions < transactions;
        }
    }
}
