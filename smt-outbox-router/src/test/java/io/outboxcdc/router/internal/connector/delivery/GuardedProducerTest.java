package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.kafka.BatchingSender;
import io.outboxcdc.router.internal.kafka.SendWindow;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class GuardedProducerTest {

    private final MockProducer<byte[], byte[]> kafka =
            new MockProducer<>(false, null, new ByteArraySerializer(), new ByteArraySerializer());
    private final GuardedProducer guarded = new GuardedProducer(
            kafka,
            new BatchingSender(kafka, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
            FailStop.atFailedWrite(kafka),
            new BatchLimit(16_384, TopicCatalog.UNKNOWN),
            PartitionGrouping.never(),
            Optional.empty(),
            Optional.empty());
    private final Producer<byte[], byte[]> producer = guarded.proxy(() -> {});
    private final List<Exception> completions = new ArrayList<>();

    @Test
    void aRejectionNamesTopicAndEvent() {
        assertThat(send()).isNotDone();

        kafka.errorNext(new RecordTooLargeException("too large"));

        assertThat(completions.get(0))
                .hasMessageContainingAll("outbox.event.order", "e-17?", "RecordTooLargeException");
    }

    @Test
    void aFailedWriteClosesTheProducerAndRemainsTheCause() {
        TimeoutException timeout = new TimeoutException("delivery.timeout.ms");
        assertThat(List.of(send(), send(), send())).noneMatch(Future::isDone);

        answerOnAnotherThread(() -> kafka.errorNext(timeout));
        assertThat(kafka.closed()).isTrue();
        answerOnAnotherThread(kafka::completeNext);
        answerOnAnotherThread(() -> kafka.errorNext(new KafkaException("closed forcefully")));

        assertThat(completions).containsExactly(timeout, null);
        // Connect would send the record again after a retriable error.
        assertThatThrownBy(() -> send().get())
                .isExactlyInstanceOf(ConnectException.class)
                .hasCause(timeout);
        assertThatThrownBy(guarded::beforePoll).hasCause(timeout);
    }

    @Test
    void aFailureOnTheSendingThreadLetsEarlierRecordsComplete() {
        assertThat(send()).isNotDone();

        kafka.errorNext(new RecordTooLargeException("max.request.size"));

        assertThat(kafka.closed()).isFalse();
        assertThatThrownBy(() -> send().get()).hasMessageStartingWith("RECORD_TOO_LARGE_FOR_KAFKA");
        assertThat(kafka.history()).hasSize(1);
    }

    @Test
    void recordsAbortedByAStallAreNeverReportedAsComplete() {
        Future<RecordMetadata> aborted = send();
        DeliveryException stall = new DeliveryException(TaskCode.TOPIC_STALLED, "stalled");

        guarded.fail(stall);
        kafka.errorNext(new KafkaException("closed forcefully"));

        assertThat(aborted).isDone();
        assertThat(completions).isEmpty();
        assertThatThrownBy(() -> send().get()).isSameAs(stall);
    }

    @Test
    void theLimitOfTheOffsetsTopicIsNotRead() {
        List<String> read = new ArrayList<>();
        TopicCatalog catalog = new TopicCatalog() {
            @Override
            public TopicLimits limits(String topic) {
                read.add(topic);
                return TopicLimits.UNKNOWN;
            }
        };
        Producer<byte[], byte[]> transactional = new GuardedProducer(
                        kafka,
                        new BatchingSender(kafka, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
                        FailStop.onRequest(kafka),
                        new BatchLimit(16_384, catalog),
                        PartitionGrouping.never(),
                        Optional.of("offsets"),
                        Optional.empty())
                .proxy(() -> {});

        for (String topic : List.of("events", "offsets")) {
            assertThat(transactional.send(new ProducerRecord<>(topic, new byte[1]), (metadata, error) -> {}))
                    .isNotDone();
        }

        assertThat(read).containsExactly("events");
    }

    @Test
    void aMethodThatTheGuardDoesNotKnowCannotOvertakeARecord() {
        Producer<byte[], byte[]> transactional = new GuardedProducer(
                        kafka,
                        new BatchingSender(kafka, SendWindow.unlimited(), TopicCatalog.UNKNOWN, false),
                        FailStop.onRequest(kafka),
                        new BatchLimit(16_384, TopicCatalog.UNKNOWN),
                        PartitionGrouping.never(),
                        Optional.of("offsets"),
                        Optional.empty())
                .proxy(() -> {});
        Future<RecordMetadata> earlier = send();

        // Connect does not call this overload.
        assertThat(transactional.send(new ProducerRecord<>("events", new byte[1])))
                .isNotDone();

        assertThat(earlier).isDone();
    }

    @Test
    void aTransactionIsOpenFromItsBeginUntilItsCommitOrAbort() {
        producer.initTransactions();
        assertThat(guarded.inTransaction()).isFalse();

        for (Runnable end : List.<Runnable>of(producer::commitTransaction, producer::abortTransaction)) {
            producer.beginTransaction();
            producer.flush();
            assertThat(guarded.inTransaction()).isTrue();
            end.run();
            assertThat(guarded.inTransaction()).isFalse();
        }
    }

    private static void answerOnAnotherThread(Runnable answer) {
        CompletableFuture.runAsync(answer, task -> new Thread(task).start()).join();
    }

    private Future<RecordMetadata> send() {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("outbox.event.order", new byte[1]);
        record.headers().add("id", "e-17\n".getBytes(StandardCharsets.UTF_8));
        return producer.send(record, (metadata, error) -> completions.add(error));
    }
}
