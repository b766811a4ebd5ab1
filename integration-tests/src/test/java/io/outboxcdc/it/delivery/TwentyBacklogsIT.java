package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Twenty connectors with the shipped settings, each writing to 300 partitions, on a worker that exits when its 1 GB heap is exhausted.
 * Tiny events need the most memory, because the most of them fit a queue's byte limit.
 * It needs two cores to itself, or the first batches exceed the transaction timeout.
 */
@Tag("faults")
@Tag("alone")
class TwentyBacklogsIT {

    private static final int BACKLOG = 30_000;

    @Test
    void drainAtTheSameTimeInOneGigabyte() throws Exception {
        StackOptions options = TestHome.options()
                .withJvms(JvmProfile.BENCHMARK)
                .withWorkerSettings(Map.of("session.timeout.ms", "10000", "rebalance.timeout.ms", "20000"));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options);
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers());
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            SharedBacklog backlog = new SharedBacklog(stack, 20);
            assertThat(backlog.workerCommand()).contains("-Xmx1g", "-XX:+ExitOnOutOfMemoryError");
            ManyPartitions.create(admin);
            backlog.deploy(ConnectorVariant.shipped("outbox-connector.json"));
            backlog.awaitDelivery();

            // A paused task keeps reading until its queue is full.
            backlog.connectors().forEach(stack.connect()::pause);
            backlog.write(0, BACKLOG);
            backlog.awaitFullQueues();
            backlog.connectors().forEach(stack.connect()::resume);
            backlog.awaitDelivery();

            assertThat(ManyPartitions.countInOrder(topics, backlog::connectorOf))
                    .isEqualTo(backlog.connectors().stream().collect(Collectors.toMap(name -> name, name -> BACKLOG)));
        }
    }
}
