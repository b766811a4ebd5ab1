package io.outboxcdc.router.internal.upstream;

import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.postgresql.PostgresConnectorTask;
import io.debezium.util.LoggingContext;
import io.debezium.util.LoggingContext.PreviousContext;
import org.apache.kafka.connect.source.SourceTask;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.function.Supplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The binlog guard must find its task however Debezium or the JVM lays out the callback. */
class QueueOwnerTest {

    private record NamedCallback(String name, SourceTask owner) implements Supplier<PreviousContext> {
        @Override
        public PreviousContext get() {
            return LoggingContext.forConnector(owner.version(), name, name);
        }
    }

    @Test
    void theTaskIsFoundAmongOtherCapturedVariables() throws Exception {
        SourceTask task = new PostgresConnectorTask();
        String name = task.toString();

        assertThat(QueueOwner.of(queue(() -> LoggingContext.forConnector(name, name, task.version()))))
                .isSameAs(task);
    }

    @Test
    void theCallbackNeedNotBeALambda() throws Exception {
        SourceTask task = new PostgresConnectorTask();

        assertThat(QueueOwner.of(queue(new NamedCallback("outbox", task)))).isSameAs(task);
    }

    @Test
    void aCallbackWithoutATaskIsRefused() {
        Object queue = queue(() -> LoggingContext.forConnector("mysql", "outbox", "binlog"));

        assertThatThrownBy(() -> QueueOwner.of(queue)).isInstanceOf(NoSuchFieldException.class);
    }

    private static Object queue(Supplier<PreviousContext> callback) {
        return new ChangeEventQueue.Builder<>()
                .pollInterval(Duration.ofMillis(1))
                .maxBatchSize(1)
                .maxQueueSize(1)
                .loggingContextSupplier(callback)
                .build();
    }
}
