package io.outboxcdc.it;

import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;

/** Child processes of this JVM. */
final class LocalEnvironment implements PipelineEnvironment {

    private final OutboxPipeline pipeline;
    private final Runnable release;

    LocalEnvironment() {
        SharedPipeline shared = SharedPipeline.startWithoutConnector();
        pipeline = shared.pipeline();
        release = shared::close;
    }

    /** On a stack of its own. */
    LocalEnvironment(StackOptions options) {
        pipeline = TestStacks.startWithoutConnector(options);
        release = pipeline::close;
    }

    @Override
    public PostgresAddress postgres() {
        return pipeline.stack().postgres();
    }

    @Override
    public String bootstrapServers() {
        return pipeline.stack().bootstrapServers();
    }

    @Override
    public ConnectRest connect() {
        return pipeline.stack().connect();
    }

    @Override
    public void killWorker() {
        pipeline.stack().connectProcess().kill();
    }

    @Override
    public void startWorker() {
        pipeline.stack().connectProcess().start();
    }

    @Override
    public void close() {
        release.run();
    }
}
