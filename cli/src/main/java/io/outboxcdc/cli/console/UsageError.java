package io.outboxcdc.cli.console;

/** Invalid arguments that a running command has found. They are reported like those that picocli finds, with exit code 2. */
public final class UsageError extends RuntimeException {

    public UsageError(String message) {
        super(message);
    }
}
