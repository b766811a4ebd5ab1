package io.outboxcdc.stack;

import io.outboxcdc.pipeline.Poll;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * A build step that runs a pipeline once to record the class data sharing (CDS) archives of its broker and worker. It does
 * nothing if the archives are newer than all jars. Not for users.
 */
public final class ClassArchiveRecorder {

    private ClassArchiveRecorder() {}

    /**
     * Reports a failure without failing the build, because a missing archive only slows startup.
     *
     * @param args the project's root folder
     */
    public static void main(String[] args) {
        try {
            record(RuntimeFolder.in(Path.of(args[0]).toAbsolutePath().normalize()));
        } catch (IOException | StackException e) {
            System.out.println("Class archives not recorded, stacks will start without: " + e.getMessage());
        }
    }

    private static void record(RuntimeFolder runtime) throws IOException {
        ClassArchives archives = ClassArchives.of(runtime);
        if (archives.areUpToDate(Stream.of(runtime.kafka(), runtime.connect())
                .flatMap(folder -> RuntimeFolder.jars(folder).stream())
                .toList())) {
            return;
        }
        archives.clear();
        StackOptions options = StackOptions.of(runtime.home());
        try (LocalStack stack = LocalStack.start(options, true, StartupProgress.SILENT)) {
            stack.connect().get("/connector-plugins?connectorsOnly=false");
            // An archive holds only the classes that were loaded, and a task loads thousands.
            OutboxPipeline.on(stack, options, StartupProgress.SILENT).deployConnector();
            Poll.until(() -> !stack.connect().offsets(OutboxPipeline.CONNECTOR).isEmpty(), Duration.ofSeconds(10));
            stack.connectProcess().stop();
            stack.kafkaProcess().stop();
        }
        if (!archives.areComplete()) {
            System.out.println("Class archives not recorded, stacks will start without.");
        }
    }
}
