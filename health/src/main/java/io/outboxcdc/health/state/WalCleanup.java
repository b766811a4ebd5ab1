package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;

import java.util.Optional;

/**
 * What the server shows of the processes that must finish with WAL before it is removed.
 *
 * @param checkpointBlocked whether the checkpointer waits for the process of a slot that it is invalidating
 * @param archiveCommandMissing whether neither a command nor a library is set
 */
public record WalCleanup(boolean checkpointBlocked, boolean replayPaused, boolean archiveCommandMissing) {

    public static final WalCleanup WORKING = new WalCleanup(false, false, false);

    /**
     * Whether the last checkpoint counts as a holder. Healthy checkpoints retain about {@code max_wal_size}, and those of a standby
     * must also wait for the primary's.
     *
     * @param longestSeconds the greatest age that the server's settings explain
     */
    public static boolean isCheckpointLate(
            Holder checkpoint, double longestSeconds, long maxWalBytes, boolean standby) {
        boolean farBehind = !standby && checkpoint.retainedBytes() > 2 * maxWalBytes;
        return checkpoint.retainedBytes() > maxWalBytes
                && checkpoint.fileAgeSeconds() > (farBehind ? Retention.USUAL_AGE_SECONDS : longestSeconds);
    }

    /** How to free a blocked checkpointer; empty unless it is blocked. */
    public static Optional<String> unblock(ServerFacts server) {
        if (!server.wal().cleanup().checkpointBlocked()) {
            return Optional.empty();
        }
        return Optional.of(
                server.allSlots().values().stream()
                        .filter(slot -> slot.isExitBlocked()
                                || slot.isLost()
                                || slot.walStatus().equals("unreserved"))
                        .flatMap(slot -> slot.slot().activePid().stream()
                                .map(pid -> new DestructiveStep(Evidence.blocksCheckpoints(slot.name()))
                                        .endBlockedSender(pid)))
                        .reduce((one, other) -> one + "\n" + other)
                        .orElse(
                                "End the process that the server's log names in \"terminating process ... to release replication slot\"."));
    }
}
