package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.util.LoggingContext;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Runs behind Debezium's real queue, whose own waits would exceed the timeout. */
@Timeout(4)
class BatchQueueTest {

    private static final Schema ROW =
            SchemaBuilder.struct().field("payload", Schema.STRING_SCHEMA).build();
    private static final Schema CHANGE =
            SchemaBuilder.struct().field("after", ROW).build();
    private static final long LARGE_HEAP = 1L << 30;

    private BatchQueue queue;
    private ChangeEventQueue<DataChangeEvent> debezium;

    @Test
    void batchesKeepTheirOrderAndTheConfiguredSize() throws Exception {
        open(2, 10, 0, LARGE_HEAP);
        assertThat(poll()).isEmpty();

        write(3).get();

        assertThat(poll()).containsExactly(0, 1);
        assertThat(poll()).containsExactly(2);
        assertThat(debezium.remainingCapacity()).isEqualTo(10);
    }

    @Test
    void anEmptyQueueThrowsTheErrorOfItsStream() {
        open(2, 10, 0, LARGE_HEAP);
        RuntimeException error = new IllegalStateException();
        debezium.producerException(error);

        assertThatThrownBy(this::poll).isSameAs(error);
    }

    @Test
    void aFailedStreamDeliversNothingMore() throws Exception {
        open(2, 10, 0, LARGE_HEAP);
        write(3).get();
        RuntimeException error = new IllegalStateException();
        debezium.producerException(error);

        assertThatThrownBy(this::poll).isSameAs(error);
    }

    @Test
    void eachRecordWakesAWaitingPoll() throws Exception {
        open(100, 1000, 0, LARGE_HEAP);
        // Together, these polls would wait longer than the test may take.
        for (int i = 0; i < 40; i++) {
            FutureTask<List<Integer>> batch = new FutureTask<>(this::poll);
            Thread task = new Thread(batch);
            task.start();
            while (task.isAlive() && task.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }

            debezium.enqueue(event(i));

            assertThat(batch.get()).containsExactly(i);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the number of records,        5,    0, 1000000000, 5",
        "the configured bytes,      1000, 3000, 1000000000, 3",
        "the share of the heap,     1000,    0,      96000, 4",
        "a record beyond the limit, 1000,   10, 1000000000, 1"
    })
    void aFullQueueBlocksTheReaderUntilThePoll(String limit, int maxSize, long maxBytes, long heap, int fitting)
            throws Exception {
        open(100, maxSize, maxBytes, heap);
        FutureTask<Void> reader = write(500);
        while (debezium.remainingCapacity() > 0) {
            Thread.onSpinWait();
        }

        List<Integer> received = new ArrayList<>(poll());
        assertThat(received).as(limit).hasSize(fitting);
        while (received.size() < 500) {
            received.addAll(poll());
        }

        reader.get();
        assertThat(received).isEqualTo(IntStream.range(0, 500).boxed().toList());
    }

    private void open(int maxBatchSize, int maxSize, long maxBytes, long heap) {
        Configuration config = Configuration.create()
                .with("max.batch.size", maxBatchSize)
                .with("max.queue.size", maxSize)
                .with("max.queue.size.in.bytes", maxBytes)
                .build();
        queue = new BatchQueue(config, new HeapShare(new HashSet<>(), heap), sending -> 0);
        debezium = new ChangeEventQueue.Builder<DataChangeEvent>()
                .pollInterval(Duration.ofSeconds(5))
                .maxBatchSize(1)
                .maxQueueSize(maxSize)
                .queueProvider(queue)
                .loggingContextSupplier(() -> LoggingContext.forConnector("test", "test", "test"))
                .build();
    }

    private FutureTask<Void> write(int count) {
        FutureTask<Void> reader = new FutureTask<>(() -> {
            for (int i = 0; i < count; i++) {
                debezium.enqueue(event(i));
            }
            return null;
        });
        new Thread(reader).start();
        return reader;
    }

    private static DataChangeEvent event(int number) {
        Struct change = new Struct(CHANGE).put("after", new Struct(ROW).put("payload", "x".repeat(1000)));
        Map<String, Long> offset = Map.of("ts_usec", System.currentTimeMillis() * 1000);
        return new DataChangeEvent(new SourceRecord(Map.of(), offset, "topic", number, CHANGE, change));
    }

    private List<Integer> poll() throws InterruptedException {
        return queue
                .nextBatch(() ->
                        debezium.poll().stream().map(DataChangeEvent::getRecord).toList())
                .stream()
                .map(SourceRecord::kafkaPartition)
                .toList();
    }
}
