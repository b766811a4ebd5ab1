package io.outboxcdc.router.internal.connector.delivery;

import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.base.DefaultQueueProvider;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresErrorHandler;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.util.LoggingContext;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.zip.ZipException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchRuntimeException;

class StreamErrorsTest {

    private long nanos;
    private final StreamErrors errors = new StreamErrors(() -> nanos);

    @ParameterizedTest
    @ValueSource(strings = {"08006", "57P01", "57P03", "53100", "53300", "55P03", "40P01"})
    void anOutageIsRetriedWithoutLimit(String state) {
        assertThat(repeat(state, 1_000)).isInstanceOf(RetriableException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"22021", "22P05", "54000"})
    void anUnreadableRowFailsAtOnceWithoutItsValues(String state) {
        assertThat(repeat(state, 1))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContainingAll(state, "0/1A2B")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"42704", "55000", "58P01", "58030"})
    void anyOtherErrorFailsWithinAMinuteWithoutProgress(String state) {
        assertThat(repeat(state, 6)).isInstanceOf(RetriableException.class);
        errors.progressed();
        assertThat(repeat(state, 6)).isInstanceOf(RetriableException.class);

        assertThat(repeat(state, 6)).isInstanceOf(DeliveryException.class);
    }

    @Test
    void aDeletedJarFailsTheTaskAlthoughOtherIoErrorsAreRetried() {
        IOException deleted = new NoSuchFileException("/plugins/router.jar");
        assertThat(errors.classify(new RetriableException(deleted))).isInstanceOf(RetriableException.class);

        assertThat(errors.classify(new RetriableException(new ServiceConfigurationError("Provider", deleted))))
                .isInstanceOf(DeliveryException.class)
                .hasMessageStartingWith("PLUGIN_CHANGED:")
                .hasMessageContainingAll("/plugins/router.jar", "Restart the worker");
    }

    @Test
    void aLookupThatFailsForATransientReasonIsRetried() {
        for (IOException cause : List.of(
                new FileSystemException("/plugins/router.jar", null, "Too many open files"),
                new FileNotFoundException("/plugins/router.jar (Too many open files)"),
                new IOException("Input/output error"))) {
            RuntimeException error = new RetriableException(new ServiceConfigurationError("Provider", cause));

            assertThat(errors.classify(error)).isSameAs(error);
        }
    }

    @Test
    void aLookupInAnOverwrittenJarNeedsARestart() {
        for (IOException cause : List.of(
                new ZipException("invalid LOC header"),
                new EOFException("Unexpected end of ZLIB input stream"),
                new FileNotFoundException("JAR entry META-INF/services/Provider not found in /plugins/router.jar"))) {
            assertThat(errors.classify(new RetriableException(new ServiceConfigurationError("Provider", cause))))
                    .hasMessageStartingWith("PLUGIN_CHANGED:");
        }
    }

    @Test
    void aReplacedJarNeedsARestartAndABrokenExtensionKeepsItsError() {
        assertThat(errors.classify(new ConnectException(new ServiceConfigurationError("Provider Moved not found"))))
                .hasMessageStartingWith("PLUGIN_CHANGED:");

        RuntimeException broken = new ConnectException(
                new ServiceConfigurationError("Provider Own could not be instantiated", new AbstractMethodError()));
        assertThat(errors.classify(broken)).isSameAs(broken);
    }

    @Test
    void aNullPointerIsRetriedOnlyWhileReadingAColumnAndNotForever() {
        NullPointerException cause = new NullPointerException();
        RuntimeException error = new ConnectException(cause);
        assertThat(errors.classify(error)).isSameAs(error);

        cause.setStackTrace(
                new StackTraceElement[] {new StackTraceElement("PostgresConnection", "doReadTableColumn", null, 1)});
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(errors.classify(error)).isInstanceOf(RetriableException.class);
            nanos += Duration.ofSeconds(30).toNanos();
        }

        assertThat(errors.classify(error)).hasMessageStartingWith("STREAM_FAILED:");
    }

    @Test
    void outOfMemoryPointsToTheRecovery() {
        assertThat(errors.classify(new ConnectException(new OutOfMemoryError())))
                .hasMessageContainingAll("OutOfMemoryError", "#an-unreadable-row");
    }

    @ParameterizedTest
    @CsvSource({
        "55000, can no longer get changes from replication slot, true",
        "55000, recovery is in progress, false",
        "55000, This replication slot is being synchronized from the primary server, false",
        "55006, replication slot is active for PID 7, false"
    })
    void debeziumsOwnRetriesCount(String state, String message, boolean fails) {
        errors.connecting();
        nanos += Duration.ofMinutes(2).toNanos();

        RuntimeException outcome = errors.classify(new RetriableException(
                new ConnectException("Failed to start replication stream at 0/1", new SQLException(message, state))));

        assertThat(outcome).isInstanceOf(fails ? DeliveryException.class : RetriableException.class);
    }

    @ParameterizedTest
    @CsvSource({"60, 0, true", "0, 3600, false"})
    void onlyTimeSpentStreamingSeparatesErrors(int backoffSeconds, int streamingSeconds, boolean fails) {
        List<RuntimeException> outcomes = new ArrayList<>();
        while (outcomes.size() < 3) {
            nanos += Duration.ofSeconds(backoffSeconds).toNanos();
            errors.connecting();
            nanos += Duration.ofSeconds(streamingSeconds).toNanos();
            outcomes.add(repeat("58P01", 1));
        }

        assertThat(outcomes).last().isInstanceOf(fails ? DeliveryException.class : RetriableException.class);
    }

    @ParameterizedTest
    @CsvSource({"25006, SERVER_READ_ONLY", "55006, SLOT_IN_USE", "28P01, LOGIN_REFUSED"})
    void aServerThatStaysUnusableFailsTheTaskAfterFiveMinutes(String state, String code) {
        assertThat(repeat(state, 60)).isInstanceOf(RetriableException.class);
        assertThat(repeat(state, 1)).isInstanceOf(DeliveryException.class).hasMessageStartingWith(code + ":");

        errors.limitWaits(Duration.ZERO);
        assertThat(repeat(state, 1_000)).isInstanceOf(RetriableException.class);
    }

    @ParameterizedTest
    @CsvSource({"SERVER_READ_ONLY, 0, true", "SLOT_IN_USE, 3600, false", "SHARD_CUTOVER_PENDING, 0, false"})
    void onlyAnUnbrokenWaitWithALimitFailsTheTask(TaskCode code, int streamingSeconds, boolean fails) {
        List<RuntimeException> outcomes = new ArrayList<>();
        while (outcomes.size() < 100) {
            nanos += Duration.ofSeconds(10).toNanos();
            errors.connecting();
            nanos += Duration.ofSeconds(streamingSeconds).toNanos();
            outcomes.add(errors.classify(new RetriableException(code.message("Waiting."))));
        }

        assertThat(outcomes.get(99))
                .isInstanceOf(fails ? DeliveryException.class : RetriableException.class)
                .hasMessageStartingWith(code + ": Waiting.");
    }

    @ParameterizedTest
    @CsvSource({"55000, true", "57P01, true", "28P01, false"})
    void debeziumsErrorHandlerDoesNotEndTheRetriesOfAServerThatIsNotReady(String state, boolean retried) {
        DefaultQueueProvider<DataChangeEvent> records = new DefaultQueueProvider<>();
        records.configure(Map.of());
        ChangeEventQueue<DataChangeEvent> queue = new ChangeEventQueue.Builder<DataChangeEvent>()
                .pollInterval(Duration.ofMillis(1))
                .maxBatchSize(1)
                .maxQueueSize(2)
                .queueProvider(records)
                .loggingContextSupplier(() -> LoggingContext.forConnector("postgres", "shop", "test"))
                .build();
        PostgresConnectorConfig config =
                new PostgresConnectorConfig(Configuration.from(Map.of("topic.prefix", "shop")));
        new PostgresErrorHandler(config, queue, null)
                .setProducerThrowable(new SQLException("recovery is in progress", state));

        RuntimeException thrown = catchRuntimeException(queue::poll);

        assertThat(thrown).hasCauseInstanceOf(SQLException.class);
        assertThat(errors.classify(StreamErrors.retriableIfNotReady(thrown)) instanceof RetriableException)
                .isEqualTo(retried);
    }

    private RuntimeException repeat(String state, int times) {
        RuntimeException error = new RetriableException(
                new SQLException("ERROR: failed\n  Detail: secret\n  Where: associated LSN 0/1A2B", state));
        RuntimeException outcome = error;
        for (int attempt = 0; attempt < times; attempt++) {
            nanos += Duration.ofSeconds(5).toNanos();
            outcome = errors.classify(error);
        }
        return outcome;
    }
}
