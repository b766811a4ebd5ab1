package io.outboxcdc.health.internal.state;

import io.outboxcdc.health.internal.state.ServerFacts.Holder;
import io.outboxcdc.health.internal.state.ServerFacts.OpenWriter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What retains WAL, and the fix. {@code slot} is empty unless the client of a logical slot is the cause. */
public record WalHolder(Optional<String> slot, String who, String next) {

    /** Everything that retains WAL, largest first. */
    public static List<WalHolder> of(ServerFacts server, Duration writerAge) {
        return of(server.holders(), server.writers(), writerAge);
    }

    /** Describes each holder that retains WAL. WAL that is confirmed but retained is attributed to the oldest open transaction. */
    public static List<WalHolder> of(List<Holder> holders, List<OpenWriter> writers, Duration writerAge) {
        Optional<OpenWriter> writer =
                writers.stream().findFirst().filter(oldest -> oldest.seconds() >= writerAge.toSeconds());
        return holders.stream()
                .filter(holder -> holder.retainedBytes() > 0)
                .map(holder -> writer.filter(open -> holder.confirmedBytes() > holder.retainedBytes() / 2)
                        .map(open -> new WalHolder(
                                Optional.empty(),
                                open.describe() + ", through " + holder.describe(),
                                open.remedy() + " The connector is not the cause."))
                        .orElseGet(() -> new WalHolder(
                                holder.kind() == Holder.Kind.LOGICAL_SLOT
                                        ? Optional.of(holder.name())
                                        : Optional.empty(),
                                holder.describe(),
                                next(holder))))
                .toList();
    }

    private static String next(Holder holder) {
        return switch (holder.kind()) {
            case LOGICAL_SLOT ->
                holder.active()
                        ? "Check why its client confirms nothing."
                        : "Start its client, or drop the slot if it is no longer used.";
            case PHYSICAL_SLOT ->
                holder.active()
                        ? "Check why its standby lags."
                        : "Start the standby that reads it, or drop the slot if the standby is gone.";
            case ARCHIVER ->
                holder.active()
                        ? "Archiving cannot keep up with writes; speed it up."
                        : "Fix archive_command; see the server's log. WAL is retained until it is archived.";
        };
    }
}
