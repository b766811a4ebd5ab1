package io.outboxcdc.it;

import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import org.jspecify.annotations.Nullable;

import java.util.stream.Stream;

/**
 * Exclusive use of a pipeline with default settings. Its processes outlive the test class: the next class in this JVM
 * gets them with an empty database, no topics and no connectors, which costs a fraction of a start.
 */
public final class SharedPipeline implements AutoCloseable {

    private static @Nullable OutboxPipeline idle;

    private final OutboxPipeline pipeline;

    private SharedPipeline(OutboxPipeline pipeline) {
        this.pipeline = pipeline;
    }

    /** With the SQL applied and the shipped connector running. */
    public static SharedPipeline start() {
        SharedPipeline shared = startWithoutConnector();
        try {
            shared.deployConnector();
            return shared;
        } catch (RuntimeException e) {
            shared.pipeline.close();
            throw e;
        }
    }

    public static synchronized SharedPipeline startWithoutConnector() {
        OutboxPipeline used = idle;
        if (used != null) {
            try {
                StackReset.apply(used.stack());
                idle = null;
                return new SharedPipeline(used);
            } catch (Exception e) {
                // What one class broke must not fail the next.
                System.err.println("The shared stack cannot be reset and is replaced: " + e);
            }
        }
        return new SharedPipeline(TestStacks.startWithoutConnector(TestHome.options()));
    }

    /** Makes room for a test's own stack: a JVM runs one at a time. */
    static synchronized void stopIdle() {
        if (idle != null) {
            idle.close();
            idle = null;
        }
    }

    public LocalStack stack() {
        return pipeline.stack();
    }

    public void deployConnector() {
        pipeline.deployConnector();
    }

    OutboxPipeline pipeline() {
        return pipeline;
    }

    @Override
    public void close() {
        release(pipeline);
    }

    private static synchronized void release(OutboxPipeline pipeline) {
        stopIdle();
        LocalStack stack = pipeline.stack();
        try {
            if (Stream.of(stack.postgresProcess().orElseThrow(), stack.kafkaProcess(), stack.connectProcess())
                    .allMatch(StackProcess::isAlive)) {
                // Now rather than at the next use: an idle connector still polls.
                StackReset.removeConnectors(stack.connect());
                idle = pipeline;
                return;
            }
        } catch (RuntimeException e) {
            System.err.println("The shared stack keeps its connectors and is stopped: " + e);
        }
        pipeline.close();
    }
}
