package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.UsageError;
import picocli.CommandLine.Option;

import java.time.Duration;

/** The {@code --max-write-pause} option of the commands that replay through a slot. */
final class WritePauseOption {
    @Option(
            names = "--max-write-pause",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description =
                    "Roll the replay back rather than block writers for longer, 1s to 1h (default: ${DEFAULT-VALUE}).")
    private Duration limit = Duration.ZERO;

    Duration limit() {
        if (limit.compareTo(Duration.ofSeconds(1)) < 0 || limit.compareTo(Duration.ofHours(1)) > 0) {
            throw new UsageError("--max-write-pause must be between 1s and 1h.");
        }
        return limit;
    }
}
