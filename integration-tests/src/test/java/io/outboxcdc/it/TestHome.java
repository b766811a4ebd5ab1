package io.outboxcdc.it;

import io.outboxcdc.router.OutboxConverter;
import io.outboxcdc.stack.StackOptions;

import java.nio.file.Path;

/** Where the built project is, as the build tells it. */
public final class TestHome {

    private TestHome() {}

    public static Path path() {
        return Path.of(System.getProperty("outbox.home")).toAbsolutePath().normalize();
    }

    public static String projectVersion() {
        return System.getProperty("outbox.version");
    }

    /** What the programs report. */
    public static String productVersion() {
        return new OutboxConverter().version();
    }

    /** For a stack of the test's own, which takes the place of an idle shared one. */
    public static StackOptions options() {
        SharedPipeline.stopIdle();
        return StackOptions.of(path());
    }
}
