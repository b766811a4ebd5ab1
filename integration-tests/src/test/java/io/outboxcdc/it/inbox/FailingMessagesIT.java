package io.outboxcdc.it.inbox;

import io.outboxcdc.client.inbox.InboxMessage;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.inbox.WaitingMessages;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A failing message blocks only its own key, and is neither lost nor changed while it is retried, parked or dead-lettered. */
@Tag("full")
class FailingMessagesIT extends ConsumerFixture {

    @Test
    void aMessageThatFailsHoldsItsKeyInOrderWhileOthersFlowAndTheOffsetMovesOn() throws Exception {
        AtomicBoolean broken = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (broken.get() && message.id().equals("k1/2")) {
                throw new IllegalStateException("not yet");
            }
        };
        try (Running consumer = consume(handler)) {
            send(5, 20);

            awaitNoLag();
            awaitEffects(4 * 20 + 1);
            assertThat(stack.effects(name, "k1")).containsExactly("1");
            assertThat(stack.waiting(name))
                    .isEqualTo(IntStream.rangeClosed(2, 20)
                            .mapToObj(n -> "k1/" + n)
                            .toList());
            await().atMost(SOON).until(() -> consumer.counts().failures() > 3);
            send(1, 20);
            stack.send(name, "k1", 21);
            stack.flush();
            awaitNoLag();
            assertThat(stack.waiting(name)).hasSize(20).endsWith("k1/21");

            broken.set(false);
            awaitEffects(5 * 20 + 1);
            await().atMost(SOON).until(() -> stack.waiting(name).isEmpty());
            stack.send(name, "k1", 22);
            awaitEffects(5 * 20 + 2);
            assertThat(stack.effects(name, "k1")).isEqualTo(numbers(22));
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    @Test
    void keysThatFailNowAndThenKeepTheirOrderAmongMany() throws Exception {
        ConcurrentLinkedQueue<String> failedOnce = new ConcurrentLinkedQueue<>();
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().endsWith("7") && !failedOnce.contains(message.id())) {
                failedOnce.add(message.id());
                throw new IllegalStateException("once");
            }
        };
        try (Running consumer = consume(handler, builder -> builder.workers(3))) {
            send(20, 40);
            awaitEffects(800);
            assertThat(consumer.counts().failures()).isPositive();
        }
        assertThat(stack.keysOutOfOrder(name)).isEmpty();
        assertThat(stack.waiting(name)).isEmpty();
    }

    @Test
    void aMessageIsParkedAfterItsAttemptsUntilAnOperatorDecides() throws Exception {
        AtomicBoolean broken = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            if (broken.get() && Effects.number(message) == 2) {
                throw new IllegalStateException("never");
            }
            effects.handle(connection, message);
        };
        WaitingMessages waiting = WaitingMessages.of(stack.pool(), name);
        try (Running consumer = consume(handler, builder -> builder.retry(QUICK.parkAfter(3)))) {
            send(2, 3);
            await().atMost(SOON)
                    .until(() -> waiting.failed(10).stream()
                                    .filter(WaitingMessages.Failed::parked)
                                    .count()
                            == 2);
            assertThat(consumer.counts().failures()).isEqualTo(6);
            assertThat(consumer.counts().parked()).isEqualTo(2);
            assertThat(waiting.failed(10)).allSatisfy(failed -> {
                assertThat(failed.attempts()).isEqualTo(3);
                assertThat(failed.lastError().orElseThrow())
                        .startsWith("java.lang.IllegalStateException: never\n\tat ");
                assertThat(failed.message().valueText()).hasValue("2");
            });
            assertThat(stack.waiting(name)).hasSize(4);

            assertThat(waiting.discard("k0/2")).isTrue();
            await().atMost(SOON).until(() -> stack.effects(name, "k0").equals(List.of("1", "3")));
            assertThat(stack.effects(name, "k1")).containsExactly("1");

            broken.set(false);
            assertThat(waiting.retryParked()).isEqualTo(1);
            await().atMost(SOON).until(() -> stack.effects(name, "k1").equals(numbers(3)));
            assertThat(waiting.retry("k1/2")).isFalse();
            assertThat(waiting.discard("k1/2")).isFalse();
        }
        // What was discarded stays so: its claim is there.
        try (Running again = consume(handler, builder -> builder.kafka("group.id", name + "-2"))) {
            await().atMost(SOON).until(() -> again.counts().repeats() == 6);
        }
        assertThat(stack.effects(name)).isEqualTo(5);
    }

    @Test
    void aMessageBecomesADeadLetterAfterItsAttemptsAndItsKeyContinues() throws Exception {
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/2")) {
                throw new IllegalStateException("never");
            }
        };
        stack.createTopic(name + "-dead", 1);
        try (Running consumer = consume(handler, builder -> builder.retry(QUICK.deadLetterAfter(3, name + "-dead")))) {
            send(2, 4);

            await().atMost(SOON).until(() -> stack.effects(name, "k1").equals(List.of("1", "3", "4")));
            assertThat(consumer.counts().failures()).isEqualTo(3);
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 1);
        }
        assertThat(stack.waiting(name)).isEmpty();
        List<ConsumerRecord<byte[], byte[]>> letters = records(name + "-dead");
        assertThat(letters).hasSize(1);
        ConsumerRecord<byte[], byte[]> letter = letters.get(0);
        assertThat(new String(letter.key(), UTF_8)).isEqualTo("k1");
        assertThat(new String(letter.value(), UTF_8)).isEqualTo("2");
        assertThat(header(letter, "id")).isEqualTo("k1/2");
        assertThat(header(letter, "outbox.error.reason")).isEqualTo("HANDLER_FAILED");
        assertThat(header(letter, "outbox.error.message")).contains(name).contains("3 attempts");
        assertThat(header(letter, "outbox.source.place")).matches(name + "-\\d@\\d+");
    }

    @Test
    void aDeadLetterIsSentOnceAlthoughTheNextMessageFails() throws Exception {
        AtomicBoolean failed = new AtomicBoolean();
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/1") || (message.id().equals("k1/2") && !failed.getAndSet(true))) {
                throw new IllegalStateException("failed");
            }
        };
        stack.createTopic(name + "-dead", 1);
        try (Running consumer = consume(handler, builder -> builder.retry(QUICK.deadLetterAfter(2, name + "-dead")))) {
            send(2, 3);

            await().atMost(SOON).until(() -> stack.effects(name, "k1").equals(List.of("2", "3")));
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 1);
        }
        assertThat(records(name + "-dead")).hasSize(1);
    }

    @Test
    void eachDeadLetterIsSentOnceThoughOthersFailAtTheCommit() throws Exception {
        stack.execute("CREATE TABLE late (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        MessageHandler handler = (connection, message) -> {
            if (message.id().startsWith("bad")) {
                throw new IllegalStateException("never");
            }
            if (message.id().startsWith("late")) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("INSERT INTO late VALUES (1), (1)");
                }
            }
        };
        stack.createTopic(name + "-dead", 1);
        for (int i = 0; i < 5; i++) {
            stack.send(name, "bad" + i, 1);
            stack.send(name, "late" + i, 1);
        }
        send(5, 20);
        try (Running consumer =
                consume(handler, builder -> builder.storeFirst().retry(QUICK.deadLetterAfter(3, name + "-dead")))) {
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 10);
            await().atMost(SOON).until(() -> consumer.counts().handled() == 100);
        }
        assertThat(records(name + "-dead")).hasSize(10);
    }

    @Test
    void aDeadLetterThatIsSentBackTakesEffectOnce() throws Exception {
        AtomicBoolean broken = new AtomicBoolean(true);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (broken.get()) {
                throw new IllegalStateException("until it is mended");
            }
        };
        stack.createTopic(name + "-dead", 1);
        InboxRetention claims = InboxRetention.of(stack.pool(), name, InboxRetention.DEFAULT_WINDOW);
        try (Running consumer = consume(handler, builder -> builder.retry(QUICK.deadLetterAfter(2, name + "-dead")))) {
            send(1, 1);
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 1);
            broken.set(false);
            ConsumerRecord<byte[], byte[]> letter = records(name + "-dead").get(0);

            for (int time = 0; time < 2; time++) {
                stack.send(new ProducerRecord<>(name, null, letter.key(), letter.value(), letter.headers()));
            }
            stack.flush();
            await().atMost(SOON).until(() -> consumer.counts().repeats() == 1);
            awaitEffects(1);
        }
        assertThat(claims.forget("k0/1")).isTrue();
        assertThat(claims.forget("never seen")).isFalse();
    }

    /** What a topic takes is what its broker takes: compressed, and as large as the topic is told. */
    @Test
    void aLargeMessageBecomesADeadLetterToo() throws Exception {
        String large = name + "-large";
        stack.createTopic(new NewTopic(large, 1, (short) 1)
                .configs(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(4_000_000))));
        stack.createTopic(name + "-dead", 1);
        String value = "0".repeat(3_000_000);
        stack.send(large, "k", "m", value);
        stack.flush();
        MessageHandler handler = (connection, message) -> {
            throw new IllegalStateException("never");
        };
        try (Running consumer = Running.start(
                stack, name, large, handler, builder -> builder.retry(QUICK.deadLetterAfter(2, name + "-dead")))) {
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 1);
        }
        assertThat(records(name + "-dead"))
                .singleElement()
                .satisfies(letter -> assertThat(letter.value()).hasSize(value.length()));
    }

    /** With Kafka's own limits a worker would stand still for a minute, twice for each attempt. */
    @Test
    void aDeadLetterThatCannotBeSentIsPutAsideSoonAndSentLater() throws Exception {
        stack.createTopic(name + "-dead", 1);
        CountDownLatch away = new CountDownLatch(1);
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            if (message.id().equals("k1/1")) {
                if (Thread.currentThread().getName().contains("worker")) {
                    away.await();
                }
                throw new IllegalStateException("never");
            }
        };
        try (Running consumer = consume(handler, builder -> builder.retry(QUICK.deadLetterAfter(2, name + "-dead")))) {
            send(2, 2);
            awaitNoLag();
            stack.parts().kafkaProcess().stop();
            away.countDown();
            await().atMost(SOON).until(() -> consumer.counts().failures() > 3);

            stack.parts().kafkaProcess().start();
            await().atMost(SOON).until(() -> consumer.counts().deadLetters() == 1);
            awaitEffects(3);
        }
    }

    @Test
    void everyShapeOfARecordComesBackFromTheTableAsItWas() throws Exception {
        ConcurrentLinkedQueue<InboxMessage> seen = new ConcurrentLinkedQueue<>();
        MessageHandler handler = (connection, message) -> {
            seen.add(message);
            if (seen.stream().filter(other -> other.id().equals(message.id())).count() < 3) {
                throw new IllegalStateException("until it came from the table");
            }
        };
        byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        List<ProducerRecord<byte[], byte[]>> records = List.of(
                new ProducerRecord<>(name, 0, 1_700_000_000_123L, bytes, bytes),
                new ProducerRecord<>(name, 0, 1_700_000_000_123L, (byte[]) null, (byte[]) null),
                new ProducerRecord<>(name, 0, 1_700_000_000_123L, new byte[0], new byte[0]));
        for (int i = 0; i < records.size(); i++) {
            ProducerRecord<byte[], byte[]> record = records.get(i);
            record.headers()
                    .add("id", ("m" + i).getBytes(UTF_8))
                    .add("größe", "é".getBytes(UTF_8))
                    .add("twice", bytes)
                    .add("twice", null)
                    .add("empty", new byte[0]);
            stack.send(record);
        }
        stack.flush();
        try (Running consumer = consume(handler)) {
            await().atMost(SOON).until(() -> consumer.counts().handled() == 3);
        }

        for (int i = 0; i < records.size(); i++) {
            String id = "m" + i;
            assertThat(seen)
                    .filteredOn(message -> message.id().equals(id))
                    .hasSizeGreaterThan(2)
                    .first()
                    .satisfies(first -> assertThat(seen)
                            .filteredOn(message -> message.id().equals(id))
                            .allSatisfy(other ->
                                    assertThat(other).usingRecursiveComparison().isEqualTo(first)));
        }
    }

    @Test
    void aHandlerThatSwallowsTheDatabasesErrorOrBreaksADeferredConstraintHasFailed() throws Exception {
        stack.execute("CREATE TABLE parent (id int PRIMARY KEY)");
        stack.execute("CREATE TABLE child (id int REFERENCES parent DEFERRABLE INITIALLY DEFERRED)");
        Effects effects = new Effects(name);
        MessageHandler handler = (connection, message) -> {
            effects.handle(connection, message);
            try (Statement statement = connection.createStatement()) {
                if (message.id().equals("k1/2")) {
                    statement.execute("INSERT INTO child VALUES (1)");
                } else if (message.id().equals("k2/2")) {
                    statement.execute("SELECT 1 / 0");
                }
            } catch (SQLException swallowed) {
                return;
            }
        };
        try (Running consumer = consume(handler)) {
            send(5, 3);
            awaitNoLag();
            awaitEffects(3 * 3 + 2);
            assertThat(stack.waiting(name)).containsExactlyInAnyOrder("k1/2", "k1/3", "k2/2", "k2/3");
            assertThat(consumer.counts().databaseTroubles()).isZero();

            stack.execute("INSERT INTO parent VALUES (1)");
            awaitEffects(4 * 3 + 1);
            assertThat(stack.effects(name, "k1")).isEqualTo(numbers(3));
        }
    }

    private static List<String> numbers(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }

    private static List<ConsumerRecord<byte[], byte[]>> records(String topic) {
        try (KafkaConsumer<byte[], byte[]> reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", stack.bootstrapServers(), "enable.auto.commit", false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            reader.assign(List.of(partition));
            reader.seekToBeginning(List.of(partition));
            long end = requireNonNull(reader.endOffsets(List.of(partition)).get(partition));
            List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
            while (reader.position(partition) < end) {
                reader.poll(Duration.ofMillis(100)).forEach(found::add);
            }
            return found;
        }
    }

    private static String header(ConsumerRecord<byte[], byte[]> record, String header) {
        return new String(record.headers().lastHeader(header).value(), UTF_8);
    }
}
