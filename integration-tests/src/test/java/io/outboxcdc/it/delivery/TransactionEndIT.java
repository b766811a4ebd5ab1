package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.awaitility.Awaitility.await;

/** What exactly once rests upon: whoever reads committed records gets to see all of them. */
@Tag("full")
class TransactionEndIT {

    private static final String TOPIC = "without-a-leader";
    private static final int ITS_BROKER = 2;
    private static final Duration SOON = Duration.ofSeconds(90);

    /**
     * Brokers of 4.3.0 to 4.4.0 take the partition for deleted, and leave it without the mark that ends the transaction.
     *
     * @see <a href="https://issues.apache.org/jira/browse/KAFKA-20734">KAFKA-20734</a>
     */
    @Test
    void recordsCommittedWithoutAPartitionLeaderAreReadableOnceItReturns() throws Exception {
        StackOptions options = TestHome.options().withSize(new StackSize(3, 0));
        try (LocalStack stack = LocalStack.start(options, StartupProgress.SILENT)) {
            Map<String, Object> client = Map.of("bootstrap.servers", stack.bootstrapServers());
            StackProcess broker = stack.brokers().get(ITS_BROKER - 1);
            try (Admin admin = Admin.create(client);
                    KafkaProducer<String, String> producer = producer(client)) {
                admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(ITS_BROKER)))
                                .configs(Map.of("min.insync.replicas", "1"))))
                        .all()
                        .get();
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(TOPIC, "committed")).get();
                broker.kill();
                await().atMost(SOON).until(() -> !hasLeader(admin));
                producer.commitTransaction();
            }
            broker.start();

            try (Topics topics = new Topics(stack.bootstrapServers())) {
                await().atMost(SOON).until(() -> topics.records(TOPIC).size() == 1);
            }
        }
    }

    private static boolean hasLeader(Admin admin) throws Exception {
        return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition ->
                        partition.leader() != null && !partition.leader().isEmpty());
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("transactional.id", "ends-without-a-leader");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
