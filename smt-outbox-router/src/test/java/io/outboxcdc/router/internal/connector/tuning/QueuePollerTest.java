package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.util.LoggingContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class QueuePollerTest {

    private final ChangeEventQueue<DataChangeEvent> queue = smallQueue();

    static ChangeEventQueue<DataChangeEvent> smallQueue() {
        return new ChangeEventQueue.Builder<DataChangeEvent>()
                .pollInterval(Duration.ofSeconds(5))
                .maxBatchSize(2)
                .maxQueueSize(10)
                .loggingContextSupplier(() -> LoggingContext.forConnector("test", "test", "test"))
                .build();
    }

    @Test
    void batchesKeepTheirOrderAndTheConfiguredSize() throws Exception {
        QueuePoller poller = new QueuePoller(queue, sending -> 0);
        assertThat(poller.poll()).isEmpty();
        for (String topic : List.of("a", "b", "c")) {
            queue.enqueue(new DataChangeEvent(new SourceRecord(Map.of(), Map.of(), topic, null, null)));
        }

        assertThat(poller.poll()).extracting(SourceRecord::topic).containsExactly("a", "b");
        assertThat(poller.poll()).extracting(SourceRecord::topic).containsExactly("c");
    }

    @Test
    void anEmptyQueueThrowsTheErrorOfItsStream() throws Exception {
        RuntimeException error = new IllegalStateException();
        queue.producerException(error);

        assertThatThrownBy(new QueuePoller(queue, sending -> 0)::poll).isSameAs(error);
    }
}
