package io.outboxcdc.evidence;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * When a test fails or hangs, copies what its servers have logged since its class began to
 * {@code target/*-reports/CLASS-logs/}, and prints the end of each log. JUnit finds this listener by its service file.
 */
public final class FailureEvidence implements TestExecutionListener {

    /** The build sets this, in seconds. */
    private static final String TIMEOUT = "junit.jupiter.execution.timeout.default";

    /** Unlike {@code System.err}, which goes to a report file, this reaches Maven's console. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private final ServerLogs logs = ServerLogs.ofThisJvm();

    private String testClass = "unknown";
    private String running = "";
    private boolean printed;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        plan.getConfigurationParameters()
                .get(TIMEOUT)
                .filter(value -> value.matches("\\d+"))
                .ifPresent(seconds -> Watchdog.start(Duration.ofSeconds(Long.parseLong(seconds)), this::reportHang));
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        Watchdog.stop();
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        Watchdog.noteProgress();
        running = test.getDisplayName();
        boolean childOfEngine = test.getUniqueIdObject().getSegments().size() == 2;
        if (childOfEngine && test.getSource().orElse(null) instanceof ClassSource source) {
            testClass = source.getClassName();
            printed = false;
            logs.forgetEarlierLines();
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Watchdog.noteProgress();
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            keepLogs(test.getDisplayName());
        }
    }

    private synchronized void reportHang(String threads) {
        CONSOLE.printf("%s hangs in or after %s, so its JVM ends. Its threads:%n%s%n", testClass, running, threads);
        printed = false;
        keepLogs(running);
    }

    /** Only a class's first failure prints, because the later ones mostly follow from it. */
    private void keepLogs(String test) {
        String reports = testClass.endsWith("IT") ? "failsafe-reports" : "surefire-reports";
        for (Path log : logs.copyTo(Path.of("target", reports, testClass + "-logs"))) {
            if (!printed) {
                CONSOLE.printf("%s failed. The end of %s:%n%s%n", test, log.toAbsolutePath(), ServerLogs.end(log));
            }
        }
        printed = true;
    }
}
