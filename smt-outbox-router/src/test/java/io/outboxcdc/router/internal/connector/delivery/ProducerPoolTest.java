package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.SendWindow;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A partition must never have unacknowledged records in two producers. */
class ProducerPoolTest {

    private static final String TOPIC = "outbox.event.order";

    private final class Kafka extends MockProducer<byte[], byte[]> {

        private Runnable beforeClose = () -> {};

        Kafka() {
            super(false, null, new ByteArraySerializer(), new ByteArraySerializer());
        }

        @Override
        public List<PartitionInfo> partitionsFor(String topic) {
            if (denied) {
                throw new TopicAuthorizationException(topic);
            }
            return Collections.nCopies(partitions, new PartitionInfo(topic, 0, null, null, null));
        }

        @Override
        public void close(Duration timeout) {
            beforeClose.run();
            super.close(timeout);
        }
    }

    private final List<Kafka> producers = Stream.generate(Kafka::new).limit(4).toList();
    private final Kafka first = producers.get(0);
    private final FailStop failStop = FailStop.atFailedWrite(first);
    private long nanos;
    private final ProducerPool pool = new ProducerPool(
            new BatchingSender(first, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
            failStop,
            new PendingWrites(),
            () -> nanos);
    private final List<ProducerPool.Route> unanswered = new ArrayList<>();
    private int partitions = 6;
    private boolean denied;

    @BeforeEach
    void addExtras() {
        pool.add(List.copyOf(producers.subList(1, 4)));
    }

    @Test
    void withoutABacklogConnectsProducerSendsEverything() {
        sendKeys();

        assertThat(first.history()).hasSize(100).allMatch(record -> record.partition() == null);
    }

    @Test
    void aBacklogIsSharedOnceEarlierRecordsAreAcknowledged() {
        startBacklog();

        assertThat(unanswered).hasSize(100);
        assertThat(producers).noneMatch(producer -> producer.history().isEmpty());
        assertEachPartitionHasOneProducer();
    }

    @Test
    void keysFollowThePartitionCountThatConnectsProducerKnows() {
        startBacklog();
        partitions = 7;
        sendKeys();

        for (int i = 0; i < 200; i++) {
            ProducerRecord<byte[], byte[]> record = unanswered.get(i).record();
            assertThat(record.partition()).isEqualTo(BuiltInPartitioner.partitionForKey(record.key(), i < 100 ? 6 : 7));
        }
        assertEachPartitionHasOneProducer();
    }

    @Test
    void aRecordKeepsItsExplicitPartitionAndAllElse() {
        startBacklog();

        for (int partition = 0; partition < partitions; partition++) {
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(TOPIC, partition, 17L, key(1), key(2));
            record.headers().add("id", key(3));
            assertThat(send(record).record()).isEqualTo(record);
        }
        assertEachPartitionHasOneProducer();
    }

    @Test
    void aRecordWithoutAKeyReturnsItsTopicToConnectsProducer() {
        startBacklog();

        send(record(null, 1));
        sendKeys();

        assertOnlyTheFirstIsSending(101);
    }

    @Test
    void connectsProducerReportsATopicThatItCannotDescribe() {
        startBacklog();
        denied = true;

        sendKeys();

        assertOnlyTheFirstIsSending(100);
    }

    @Test
    void connectsProducerTakesOverAfterTheBacklog() {
        startBacklog();
        passTwoIntervals();
        producers.forEach(Kafka::flush);

        nanos += ProducerPool.INTERVAL.toNanos();
        sendKeys();

        assertOnlyTheFirstIsSending(100);
    }

    @Test
    void partitionsKeepTheirProducersWhileARecordIsUnacknowledged() {
        startBacklog();

        passTwoIntervals();

        assertThat(unanswered).hasSize(300);
        assertEachPartitionHasOneProducer();
    }

    @Test
    void recordsThatPileUpSlowlyCauseNoWait() {
        for (int interval = 0; interval < 10; interval++) {
            send(record(key(0), ProducerPool.BACKLOG_BYTES / 2));
            nanos += ProducerPool.INTERVAL.toNanos();
        }

        assertOnlyTheFirstIsSending(10);
    }

    @Test
    void aFailedWriteOfAnExtraProducerClosesAll() {
        startBacklog();

        refuseOnAnotherThread(producers.get(2));

        assertThat(producers).allMatch(Kafka::closed);
        assertThatThrownBy(failStop::throwIfStopped).hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void aSecondFailureClosesItsProducerBeforeTheFirstHasClosedAll() {
        startBacklog();
        Kafka second = producers.get(3);
        List<Boolean> closedInTime = new ArrayList<>();
        first.beforeClose = () -> {
            refuseOnAnotherThread(second);
            closedInTime.add(second.closed());
        };

        refuseOnAnotherThread(producers.get(2));

        assertThat(closedInTime).containsExactly(true);
    }

    private void assertOnlyTheFirstIsSending(int records) {
        assertThat(unanswered)
                .hasSize(records)
                .allMatch(route -> route.sender().producer().equals(first))
                .allMatch(route -> route.record().partition() == null);
    }

    private void assertEachPartitionHasOneProducer() {
        for (ProducerPool.Route route : unanswered) {
            assertThat(unanswered)
                    .filteredOn(other ->
                            other.record().partition().equals(route.record().partition()))
                    .allMatch(other -> other.sender().equals(route.sender()));
        }
    }

    private static void refuseOnAnotherThread(Kafka producer) {
        Runnable refuse = () -> producer.errorNext(new TopicAuthorizationException(TOPIC));
        CompletableFuture.runAsync(refuse, task -> new Thread(task).start()).join();
    }

    private void startBacklog() {
        send(record(key(0), ProducerPool.BACKLOG_BYTES));
        sendKeys();
    }

    private void passTwoIntervals() {
        for (int interval = 0; interval < 2; interval++) {
            nanos += ProducerPool.INTERVAL.toNanos();
            sendKeys();
        }
    }

    private void sendKeys() {
        for (int number = 0; number < 100; number++) {
            send(record(key(number), 1));
        }
    }

    private ProducerPool.Route send(ProducerRecord<byte[], byte[]> record) {
        ProducerPool.Route route = pool.route(record);
        unanswered.add(route);
        BatchingSender sender = route.sender();
        assertThat(sender.send(
                        route.record(),
                        failStop.watch(sender.producer(), (metadata, error) -> unanswered.remove(route))))
                .isNotDone();
        return route;
    }

    private static ProducerRecord<byte[], byte[]> record(byte @Nullable [] key, int bytes) {
        return new ProducerRecord<>(TOPIC, key, new byte[bytes]);
    }

    private static byte[] key(int number) {
        return Integer.toString(number).getBytes(UTF_8);
    }
}
