package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What retains WAL, and the fix. {@code slot} is empty unless the client of a slot is the cause. */
public record WalHolder(Optional<String> slot, String who, List<Step> steps) {

    public String next() {
        return Steps.text(steps);
    }

    /** Everything that retains WAL, largest first. */
    public static List<WalHolder> of(ServerFacts server, Duration writerAge) {
        return of(server.holders(), server, writerAge);
    }

    /** Describes each holder that retains WAL. WAL that is confirmed but retained is attributed to the oldest open transaction. */
    public static List<WalHolder> of(List<Holder> holders, ServerFacts server, Duration writerAge) {
        Optional<OpenWriter> writer = OpenWriter.oldest(server, writerAge);
        return holders.stream()
                .filter(holder -> holder.retainedBytes() > 0)
                .map(holder -> writer.filter(open -> holder.confirmedBytes() > holder.retainedBytes() / 2)
                        .map(open -> new WalHolder(
                                Optional.empty(),
                                open.describe() + ", through " + holder.describe(),
                                open.remedy(server, holder.retainedBytes(), writerAge)))
                        .orElseGet(() -> new WalHolder(
                                holder.isSlot() ? Optional.of(holder.name()) : Optional.empty(),
                                holder.describe(),
                                Steps.of(next(holder, server)))))
                .toList();
    }

    private static String next(Holder holder, ServerFacts server) {
        WalCleanup cleanup = server.wal().cleanup();
        return switch (holder.kind()) {
            case LOGICAL_SLOT ->
                holder.active()
                        ? "Check why its client confirms nothing."
                        : "Start its client, or find out whether the slot is still used.";
            case PHYSICAL_SLOT ->
                holder.active()
                        ? "Check why its standby lags."
                        : "Start the standby that reads it, or find out whether it is gone.";
            case ARCHIVER ->
                Words.count(server.wal().readyToArchive(), "WAL file waits", "WAL files wait") + " to be archived. "
                        + archiver(holder, cleanup);
            case CHECKPOINT ->
                WalCleanup.unblock(server)
                        .orElse(
                                cleanup.replayPaused()
                                        ? "WAL replay is paused on this standby. Resume it:\nSELECT pg_wal_replay_resume();"
                                        : "Checkpoints do not finish. Check the server's log, its storage, and the "
                                                + (server.inRecovery() ? "startup" : "checkpointer") + " process.");
        };
    }

    private static String archiver(Holder holder, WalCleanup cleanup) {
        if (cleanup.archiveCommandMissing()) {
            return "archive_mode is on, but archive_command is empty. Set it, and reload the configuration.";
        }
        return holder.active()
                ? "No failure is reported, so archive_command hangs or is too slow. Check its process and its destination."
                : "Fix archive_command, which fails; see the server's log.";
    }
}
