package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.RequiresProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.io.IOException;
import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** RabbitMQ with quorum queues. */
@Tag("full")
@RequiresProgram(value = "rabbitmq-server", installedInCi = false)
@EnabledIfSystemProperty(named = ServerPipeline.HOME, matches = ".+", disabledReason = "Missing: Debezium Server.")
class RabbitMqIT extends BrokerContract {

    @Override
    TestBroker newBroker(Path folder) throws IOException {
        return new RabbitBroker(folder);
    }

    @Override
    String accentedValue() {
        return "Zoë";
    }

    @Test
    void eventsWithoutABindingAreKept() throws Exception {
        ((RabbitBroker) broker).unbindEvents();

        pipeline.write(1, 3, "NULL");
        pipeline.deliver();

        assertThat(bodies("unrouted")).containsExactly("1", "2", "3");
    }
}
