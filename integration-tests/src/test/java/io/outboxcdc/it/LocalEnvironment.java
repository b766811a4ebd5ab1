package io.outboxcdc.it;

import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.PostgresAddress;

/** Child processes of this JVM. */
final class LocalEnvironment implements PipelineEnvironment {

    private final SharedPipeline pipeline = SharedPipeline.startWithoutConnector();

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
        pipeline.close();
    }
}
