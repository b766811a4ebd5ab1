package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** A topic without a leader matters only if the pipeline writes to it. */
@Tag("full")
class OfflineTopicIT {
    @Test
    void anotherTeamsTopicStopsNeitherTheAuditNorARecovery() throws Exception {
        try (OutboxPipeline pipeline =
                TestStacks.startWithoutConnector(TestHome.options().withSize(new StackSize(3, 1)))) {
            TestKafka kafka = TestKafka.of(pipeline.stack());
            kafka.createTopics(List.of(new NewTopic("shop.event.foreign", Map.of(0, List.of(3)))));
            kafka.createTopics(Stream.of("shop.event.own", "own", "__debezium-heartbeat.shop")
                    .map(name -> new NewTopic(name, 1, (short) 3))
                    .toList());
            pipeline.stack().brokers().get(2).stop();
            try (RoutinePipeline routine =
                    new RoutinePipeline(pipeline.stack(), "shop", RepairPipeline.Layout.SHIPPED)) {
                assertRecovered(routine, "shop.event.own");

                routine.reconfigure(ConnectorVariant.ROUTER + "route.topic.replacement", "${routedByValue}");
                routine.audit();
                routine.audit();
                assertRecovered(routine, "own");

                routine.skip("shop.event.foreign", 1);
                assertThat(routine.own.run("slot recover").expect(1).text()).contains("shop.event.foreign");
            }
        }
    }

    private static void assertRecovered(RoutinePipeline routine, String topic) throws Exception {
        List<String> lost = routine.skip("own", 3);
        routine.audit();
        assertThat(routine.findings("missing")).hasSameElementsAs(lost);

        routine.own.run("slot recover").expect(0);

        assertThat(routine.kafka.ids(topic)).containsExactlyInAnyOrderElementsOf(lost);
        routine.audit();
    }
}
