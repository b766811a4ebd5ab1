package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.stack.DelayingProxy;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With the README's file, events flow again after a proxy has silently dropped one of the task's connections. */
@Tag("full")
class DroppedConnectionIT extends OperatedPipeline {

    @Test
    void theTaskReplacesItsOrdinaryConnection() throws Exception {
        assertReconnects("Debezium General");
    }

    @Test
    void theTaskReplacesItsReplicationConnection() throws Exception {
        assertReconnects("Debezium Streaming");
    }

    private static void assertReconnects(String application) throws Exception {
        PostgresAddress database = pipeline.stack().postgres();
        try (DelayingProxy proxy = new DelayingProxy()) {
            Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
            settings.put("database.hostname", "127.0.0.1");
            settings.put("database.port", String.valueOf(proxy.forward(database.port())));
            settings.put("database.dbname", database.database());
            settings.put("database.password", pipeline.stack().cdcPassword());
            connect().put("outbox", ConnectorVariant.json(settings));
            connect().resume("outbox");
            delivered(OutboxRow.of("order"));
            String reader = "SELECT coalesce(max(active_pid), 0) FROM pg_replication_slots WHERE slot_name = 'outbox'";
            long before = outbox.number(reader);

            String ports = outbox.text(
                    "SELECT string_agg(client_port::text, ',') FROM pg_stat_activity WHERE application_name = '"
                            + application + "'");
            Stream.of(ports.split(",")).map(Integer::valueOf).forEach(proxy::silenceConnectionFrom);

            await().atMost(SOON).until(() -> outbox.number(reader) != before);
            delivered(OutboxRow.of("order"));
            await().atMost(SOON).until(() -> outbox.number(reader) != 0);
            assertThat(topics.idsOf("outbox.event.order")).doesNotHaveDuplicates();
            stop("outbox", "outbox");
        }
    }
}
