package io.outboxcdc.stack;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the components of one stack share. */
record StackContext(
        StackOptions options,
        RuntimeFolder runtime,
        JavaCommand java,
        Ports ports,
        WorkFolder workFolder,
        Guardian guardian) {

    /** Prepares a JVM that runs in {@code folder}, after which its log is named. */
    ChildProcess jvm(
            String name,
            Path folder,
            Supplier<List<String>> command,
            Map<String, String> environment,
            BooleanSupplier isReady) {
        Path log = workFolder.log(folder.getFileName().toString());
        return new ChildProcess(new Part(name, command, environment, folder, log, isReady, "TERM", "KILL"), guardian);
    }
}
