package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.spi.ChangeEventCreator;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class StreamTuningTest {

    private static final SourceRecord RECORD = new SourceRecord(Map.of(), Map.of(), "topic", null, null);

    /** Has the fields of Debezium's coordinator, except for the gauges. */
    static final class Coordinator {
        final Dispatcher eventDispatcher = new Dispatcher();
    }

    static final class Dispatcher {
        ChangeEventCreator changeEventCreator = DataChangeEvent::new;
        final ChangeEventQueue<DataChangeEvent> queue = QueuePollerTest.smallQueue();
    }

    private final DisabledSafeguards disabled = new DisabledSafeguards();

    @Test
    void missingGaugesLeaveTheHeapLimitAndThePollerOn() throws Exception {
        Coordinator coordinator = new Coordinator();
        StreamTuning tuning = new StreamTuning(coordinator, Configuration.empty(), true, disabled);
        DataChangeEvent event = coordinator.eventDispatcher.changeEventCreator.createDataChangeEvent(RECORD);

        coordinator.eventDispatcher.queue.enqueue(event);

        assertThat(event).isInstanceOf(RowSizedEvent.class);
        assertThat(tuning.poll(List::of)).containsExactly(RECORD);
        assertThat(disabled.label()).isEmpty();
        tuning.stop();
    }

    @Test
    void aMissingHeapLimitIsReportedAndDebeziumStillDelivers() throws Exception {
        StreamTuning tuning = new StreamTuning(new Object(), Configuration.empty(), true, disabled);

        assertThat(tuning.poll(() -> List.of(RECORD))).containsExactly(RECORD);
        assertThat(disabled.label()).contains("HEAP_LIMIT");
        tuning.stop();
    }

    @ParameterizedTest
    @CsvSource({"true, 500, 250", "false, 500, 250", "true, 20, 20", "false, 20, 20", "false, 5, 5", "true, '', 3"})
    void anIntervalOfTheUserIsKept(boolean atLeastOnce, String configured, long millis) {
        BatchPause pause =
                pauseOf(configured.isEmpty() ? Map.of() : Map.of("poll.interval.ms", configured), atLeastOnce);

        assertThat(Duration.ofNanos(pause.after(0))).hasMillis(millis);
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "3, 7", "5, 5", "400, 5"})
    void sendingABatchShortensAnIntervalByAtMostHalf(long sending, long remaining) {
        assertThat(BatchPause.ofInterval(Duration.ofNanos(10)).after(sending)).isEqualTo(remaining);
    }

    @Test
    void withoutAnIntervalTransactionsArePacedByTheirCost() {
        assertThat(pauseOf(Map.of(), false)).isInstanceOf(TransactionPause.class);
    }

    private static BatchPause pauseOf(Map<String, String> stored, boolean atLeastOnce) {
        Map<String, String> settings = new HashMap<>(stored);
        // A restart can complete the settings again.
        StreamTuning.addDefaults(settings);
        StreamTuning.addDefaults(settings);
        return StreamTuning.pause(Configuration.from(settings), atLeastOnce);
    }
}
