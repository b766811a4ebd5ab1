package io.outboxcdc.it;

import io.outboxcdc.stack.ConnectRest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Gives a test class the {@link SharedPipeline}, with the SQL applied and no connector. */
abstract class OnSharedPipeline {

    static SharedPipeline pipeline;
    static OutboxTable outbox;
    static Topics topics;

    @BeforeAll
    static void startStack() {
        pipeline = SharedPipeline.startWithoutConnector();
        outbox = new OutboxTable(pipeline.stack().postgres());
        topics = new Topics(pipeline.stack().bootstrapServers());
    }

    @AfterAll
    static void releaseStack() {
        if (pipeline != null) {
            topics.close();
            pipeline.close();
            pipeline = null;
        }
    }

    /** Deploys the shipped connector, and fails fast if it fails. */
    static void deployConnector() {
        pipeline.deployConnector();
        failFast();
    }

    /** From now on, a wait for an event ends as soon as the shipped connector has failed. */
    static void failFast() {
        topics.close();
        topics = new Topics(pipeline.stack());
    }

    static ConnectRest connect() {
        return pipeline.stack().connect();
    }

    static TestKafka kafka() {
        return TestKafka.of(pipeline.stack());
    }
}
