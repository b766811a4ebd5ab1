package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The shipped connectors with many partitions: more than the producer has batches, if their size is chosen. */
@Tag("full")
class ManyPartitionsIT {

    private static final int TOPICS = 10;
    private static final int LIMITED = 7;
    private static final String PREFIX = "outbox.event.type";

    @ParameterizedTest
    @CsvSource({
        "enabled, outbox-connector.json, 262144",
        "disabled, outbox-connector-at-least-once.json, 131072",
        "disabled, outbox-connector-at-least-once.json, ''"
    })
    void aBacklogOfMixedSizesArrivesOnceAndInEachPartitionsOrder(String exactlyOnce, String file, String batchSize)
            throws Exception {
        StackOptions options =
                TestHome.options().withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options);
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            createTopics(stack);
            Random random = new Random(1);
            Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
            Map<String, Integer> positions = new HashMap<>();
            UUID oversized = UUID.randomUUID();
            for (int i = 0; i < 5000; i++) {
                UUID id = UUID.randomUUID();
                positions.put(id.toString(), i);
                rows.put(id, row(i % TOPICS, i % 1000 == 500 ? 700_000 : 100, random));
                if (i == 100) {
                    rows.put(oversized, row(LIMITED, 100_000, random));
                }
            }
            new OutboxTable(stack.postgres()).insertAll(rows);

            Map<String, String> settings = ConnectorVariant.shipped(file);
            settings.putAll(ConnectorVariant.DEAD_LETTERS);
            if (!batchSize.isEmpty()) {
                settings.put("producer.override.batch.size", batchSize);
            }
            stack.connect().put(OutboxPipeline.CONNECTOR, ConnectorVariant.json(settings));

            topics.await("outbox.dead-letter", oversized, Duration.ofMinutes(1));
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                Map<String, List<Integer>> partitions = IntStream.range(0, TOPICS)
                        .boxed()
                        .flatMap(topic -> topics.records(PREFIX + topic).stream())
                        .collect(Collectors.groupingBy(
                                record -> record.topic() + "-" + record.partition(),
                                Collectors.mapping(
                                        record -> positions.get(Topics.header(record, "id")), Collectors.toList())));
                assertThat(partitions.values())
                        .hasSize(300)
                        .allSatisfy(events -> assertThat(events).isSorted());
                assertThat(partitions.values().stream().flatMap(List::stream))
                        .hasSize(positions.size())
                        .doesNotHaveDuplicates();
            });
            assertThat(stack.connectProcess().log()).content().doesNotContain("splitting and retrying");
        }
    }

    private static void createTopics(LocalStack stack) throws Exception {
        TestKafka.of(stack)
                .createTopics(IntStream.range(0, TOPICS)
                        .mapToObj(topic -> new NewTopic(PREFIX + topic, 30, (short) 1)
                                .configs(topic == LIMITED ? Map.of("max.message.bytes", "60000") : Map.of()))
                        .toList());
    }

    /** The payload does not compress. */
    private static OutboxRow row(int topic, int bytes, Random random) {
        byte[] noise = new byte[bytes];
        random.nextBytes(noise);
        return OutboxRow.of("type" + topic)
                .key("key" + random.nextInt(100_000))
                .payload('"' + Base64.getEncoder().encodeToString(noise) + '"');
    }
}
