package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.RequiresProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** Drains a backlog with the files of {@code init}, and with Debezium's connector class and router in their place. */
@Tag("benchmark")
@RequiresProgram(
        value = {"nats-server", "rabbitmq-server"},
        installedInCi = false)
@EnabledIfSystemProperty(named = ServerPipeline.HOME, matches = ".+")
class BrokerDrainBenchIT {

    private static final int EVENTS = Integer.getInteger("drain.events", 60_000);

    private static final String STOCK = """
        debezium.source.connector.class=io.debezium.connector.postgresql.PostgresConnector
        debezium.source.transforms.outbox.type=io.debezium.transforms.outbox.EventRouter
        debezium.source.transforms.outbox.route.by.field=aggregate_type
        debezium.source.transforms.outbox.table.field.event.key=aggregate_id
        debezium.source.transforms.outbox.table.fields.additional.placement=aggregate_id:header:aggregateId,event_type:header:eventType""";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void drain(boolean nats, @TempDir Path folder) throws Exception {
        try (ServerPipeline pipeline =
                new ServerPipeline(folder, nats ? new NatsBroker(folder) : new RabbitBroker(folder), "")) {
            pipeline.install();
            double own = eventsPerSecond(pipeline);
            pipeline.configure(text -> text + STOCK + (nats ? ",id:header:Nats-Msg-Id" : ""));
            pipeline.sql("DELETE FROM outbox_server_offset");
            double stock = eventsPerSecond(pipeline);
            System.out.printf(
                    "%s: %.0f events/s, stock %.0f, ratio %.2f%n", pipeline.broker.name, own, stock, own / stock);
        }
    }

    /** The first fifth is the warm-up. */
    private static double eventsPerSecond(ServerPipeline pipeline) throws Exception {
        TestBroker broker = pipeline.broker;
        long before = broker.count("events");
        pipeline.sql("""
        DO $$ BEGIN FOR batch IN 1..%s LOOP
          INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
          SELECT 'order', n, 'Placed', to_jsonb(repeat('x', 254)) FROM generate_series(1, 100) n;
          COMMIT;
        END LOOP; END $$""".formatted(EVENTS / 100));
        pipeline.engine.start();
        pipeline.engine.awaitUntil(() -> broker.count("events") >= before + EVENTS / 5);
        long left = before + EVENTS - broker.count("events");
        long start = System.nanoTime();
        pipeline.engine.awaitUntil(() -> broker.count("events") >= before + EVENTS);
        double seconds = (System.nanoTime() - start) / 1e9;
        pipeline.deliver();
        pipeline.killEngine();
        assertThat(broker.count("events")).isEqualTo(before + EVENTS);
        return (double) left / seconds;
    }
}
