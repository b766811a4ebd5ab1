package io.outboxcdc.bench;

import io.outboxcdc.cli.console.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The {@code --json} option of a benchmark. */
final class JsonFile {

    @Option(names = "--json", paramLabel = "FILE", description = "Write the result to this file, as JSON.")
    private @Nullable Path json;

    interface Content {
        void writeTo(Path file) throws IOException;
    }

    /** Rejects an unusable path at once, instead of after a long benchmark. */
    void check(CommandSpec command) {
        if (json == null) {
            return;
        }
        Path folder = json.toAbsolutePath().getParent();
        if (Files.isDirectory(json) || folder == null || !Files.isDirectory(folder)) {
            throw new ParameterException(
                    command.commandLine(), "--json " + json + " must be a file in an existing directory.");
        }
    }

    void write(Content content) {
        try {
            if (json != null) {
                content.writeTo(json);
            }
        } catch (IOException e) {
            throw new CommandFailure("Writing the result to " + json + " failed: " + e.getMessage(), e);
        }
    }
}
