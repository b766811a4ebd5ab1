package io.outboxcdc.cli.console;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Creates errors for invalid arguments, for the mixins that declare them. */
public final class UsageError {

    private UsageError() {}

    /** A usage error of {@code command}, which picocli injects into a mixin. */
    public static ParameterException of(@Nullable CommandSpec command, String message) {
        if (command == null) {
            throw new IllegalStateException("Used outside of a command line.");
        }
        return new ParameterException(command.commandLine(), message);
    }
}
