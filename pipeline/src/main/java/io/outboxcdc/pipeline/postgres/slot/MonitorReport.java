package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * What a monitor knows about a slot, and a command cannot read by itself. It is stored under these names.
 *
 * @param unguarded why the monitor would not drop the slot before the disk fills; empty text if it would
 * @param volumeBytes the space that WAL can use; null if unknown
 * @param verdict null without a recent sample of the slot
 */
public record MonitorReport(
        String unguarded,
        @Nullable Long volumeBytes,
        @Nullable Verdict verdict) implements Presence.Report {

    public static final Presence.Program<MonitorReport> MONITOR =
            new Presence.Program<>("monitor", MonitorReport.class, AdvisoryLock::monitor);

    /**
     * The slot's state, which rests on its history.
     *
     * @param reader the process id of the slot's client, or 0
     * @param confirmed the slot's position
     */
    public record Verdict(
            String state,
            String cause,
            String next,
            double lagSeconds,
            boolean lagAtLeast,
            int reader,
            String confirmed) {}

    @Override
    public Object essence() {
        return verdict == null
                ? unguarded
                : Arrays.asList(unguarded, verdict.state, verdict.lagAtLeast, verdict.reader);
    }
}
