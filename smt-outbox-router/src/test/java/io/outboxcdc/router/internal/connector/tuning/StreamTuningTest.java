package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.connector.base.QueueProviderService;
import io.debezium.connector.base.QueueProviderServiceProvider;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.service.spi.ServiceRegistry;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class StreamTuningTest {

    private static final SourceRecord RECORD = new SourceRecord(Map.of(), Map.of(), "topic", null, null);

    private final DisabledSafeguards disabled = new DisabledSafeguards();

    @Test
    void debeziumGetsTheQueueAndLeavesTheLimitsToIt() {
        StreamTuning tuning = tuningOf(Map.of("max.queue.size.in.bytes", "1000"));
        PostgresConnectorConfig debezium = new PostgresConnectorConfig(tuning.debeziumSettings());
        ServiceRegistry services = debezium.getServiceRegistry();
        services.registerServiceProvider(new QueueProviderServiceProvider());

        tuning.register(services);

        assertThat(services.getService(QueueProviderService.class).getQueueProvider())
                .isInstanceOf(BatchQueue.class);
        assertThat(debezium.getMaxBatchSize()).isOne();
        assertThat(debezium.getMaxQueueSizeInBytes()).isZero();
        tuning.started(new Object(), disabled);
        assertThat(disabled.label()).isEmpty();
        tuning.stop();
    }

    @Test
    void anIgnoredQueueIsReportedAndDebeziumStillDelivers() throws Exception {
        StreamTuning tuning = tuningOf(Map.of());

        tuning.started(new Object(), disabled);

        assertThat(tuning.poll(() -> List.of(RECORD))).containsExactly(RECORD);
        assertThat(disabled.label()).contains("HEAP_LIMIT");
        tuning.stop();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1000, Long.MAX_VALUE})
    void anotherQueueKeepsItsBatchSizeAndGetsALimitOnItsBytes(long chosen) throws Exception {
        StreamTuning tuning = tuningOf(Map.of("queue.provider.type", "other", "max.queue.size.in.bytes", "" + chosen));

        PostgresConnectorConfig debezium = new PostgresConnectorConfig(tuning.debeziumSettings());
        tuning.started(new Object(), disabled);

        assertThat(debezium.getMaxBatchSize()).isEqualTo(2048);
        assertThat(debezium.getMaxQueueSizeInBytes())
                .isBetween(1L, chosen == 1000 ? chosen : Runtime.getRuntime().maxMemory() / 128);
        assertThat(debezium.getPollInterval()).hasMillis(250);
        assertThat(tuning.poll(() -> List.of(RECORD))).containsExactly(RECORD);
        assertThat(disabled.label()).isEmpty();
        tuning.stop();
    }

    private static StreamTuning tuningOf(Map<String, String> settings) {
        return new StreamTuning(
                Configuration.from(settings).edit().with("topic.prefix", "test").build(), true);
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
