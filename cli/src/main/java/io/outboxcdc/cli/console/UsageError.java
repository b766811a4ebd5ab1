package io.outboxcdc.cli.console;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Arguments that make no sense, told by the mixins that declare them. */
public final class UsageError {

    private UsageError() {}

    /** @param command the one that has the mixin; picocli sets it */
    public static ParameterException of(@Nullable CommandSpec command, String message) {
        if (command == null) {
            throw new IllegalStateException("Used outside of a command line.");
        }
        return new ParameterException(command.commandLine(), message);
    }
}
