package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Numbered events over 25 topics of 12 partitions. Event {@code n} belongs to aggregate {@code n % AGGREGATES}. */
final class ManyPartitions {

    /** Enough to reach every partition. */
    static final int AGGREGATES = 3_000;

    static final List<String> TOPICS =
            IntStream.range(0, 25).mapToObj(type -> "outbox.event.t" + type).toList();

    private ManyPartitions() {}

    static void create(Admin admin) throws ExecutionException, InterruptedException {
        admin.createTopics(TOPICS.stream()
                        .map(topic -> new NewTopic(topic, Optional.of(12), Optional.empty()))
                        .toList())
                .all()
                .get();
    }

    static String insert(int first, int count) {
        return """
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
                SELECT gen_random_uuid(), 't' || mod(n, %s), mod(n, %s), 'Counted', to_json(n) FROM generate_series(%s, %s) n""".formatted(TOPICS.size(), AGGREGATES, first, first + count - 1);
    }

    /** Counts each publisher's events in Kafka. Fails if an aggregate has a gap, a duplicate or a wrong order. */
    static Map<String, Integer> countInOrder(
            Topics topics, Function<ConsumerRecord<byte[], byte[]>, String> publisherOf) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, int[]> versions = new HashMap<>();
        for (String topic : TOPICS) {
            for (ConsumerRecord<byte[], byte[]> record : topics.records(topic)) {
                String publisher = publisherOf.apply(record);
                int number = Integer.parseInt(new String(record.value(), UTF_8));
                int aggregate = number % AGGREGATES;
                int expected = aggregate
                        + AGGREGATES * versions.computeIfAbsent(publisher, name -> new int[AGGREGATES])[aggregate]++;
                if (number != expected) {
                    throw new AssertionError("%s-%s@%s has event %s of %s instead of %s"
                            .formatted(topic, record.partition(), record.offset(), number, publisher, expected));
                }
                counts.merge(publisher, 1, Integer::sum);
            }
        }
        return counts;
    }
}
