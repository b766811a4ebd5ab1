package io.outboxcdc.evidence.rest;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

import java.io.PrintStream;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the results of one class's tests into its state in the record. */
final class Tally implements TestExecutionListener {

    /** Other reasons for a skip mean that a test does not apply, for example to a PostgreSQL version. */
    private static final Pattern MISSING = Pattern.compile("Missing: (.+?)(?:\\. |\\.?$)", Pattern.MULTILINE);

    private final PrintStream console;
    private final Set<String> missing = new TreeSet<>();
    private boolean passed;
    private boolean failed;

    Tally(PrintStream console) {
        this.console = console;
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        Matcher program = MISSING.matcher(reason);
        if (program.find()) {
            missing.add(program.group(1));
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed |= test.isTest();
            case ABORTED -> result.getThrowable().ifPresent(cause -> executionSkipped(test, cause.toString()));
            case FAILED -> {
                failed = true;
                console.println(test.getUniqueId() + " failed:");
                result.getThrowable().ifPresent(cause -> cause.printStackTrace(console));
            }
        }
    }

    /** A class whose tests are all skipped has failed, unless it is a variant to which none of them applies. */
    synchronized String state(boolean variant) {
        if (failed) {
            return Result.FAILED;
        }
        if (!missing.isEmpty()) {
            return Result.LACKS + String.join(", ", missing);
        }
        if (passed) {
            return Result.PASSED;
        }
        if (variant) {
            return Result.SKIPPED;
        }
        console.println("Every test was skipped, and none named a missing program.");
        return Result.FAILED;
    }
}
