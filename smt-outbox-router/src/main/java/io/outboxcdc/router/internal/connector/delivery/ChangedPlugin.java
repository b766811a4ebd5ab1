package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.zip.ZipException;

/**
 * Recognizes a jar that was deleted or replaced under the worker. Debezium looks up its extensions at each start, which reopens the
 * plugin's jars by their paths. It would retry the I/O error forever, although only a new class loader helps.
 */
public final class ChangedPlugin {

    private ChangedPlugin() {}

    /** The exception that fails the task. Empty for any other error, such as that of an extension's constructor. */
    public static Optional<RuntimeException> failure(Throwable error) {
        String message = String.valueOf(error.getMessage());
        boolean unreadable = isOfChangedJar(error.getCause());
        // A replaced jar can list a class that the loaded one lacks.
        if (!(error instanceof ServiceConfigurationError) || !(unreadable || message.endsWith(" not found"))) {
            return Optional.empty();
        }
        return Optional.of(new DeliveryException(
                TaskCode.PLUGIN_CHANGED,
                "A jar in the plugin's directory was deleted or replaced after the worker started ("
                        + (unreadable ? error.getCause() : message)
                        + "). Restart the worker; restarting the task does not help."));
    }

    /** Whether the jar is gone or has other contents. Other I/O errors, such as too many open files, can end by themselves. */
    private static boolean isOfChangedJar(@Nullable Throwable cause) {
        return cause instanceof NoSuchFileException
                || cause instanceof ZipException
                || cause instanceof EOFException
                || (cause instanceof FileNotFoundException
                        && String.valueOf(cause.getMessage())
                                .matches("JAR entry .*|.*\\(No such file or directory\\)"));
    }
}
