package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class ConsumerSettingsTest {

    @Test
    void theProducerOfDeadLettersGetsWhatItNeedsToLogInAndNothingOfTheConsumersOwn() {
        Map<String, Object> given = Map.of(
                "bootstrap.servers",
                "kafka:9092",
                "security.protocol",
                "SASL_SSL",
                "sasl.jaas.config",
                "${file:/run/secrets/kafka:jaas}",
                "config.providers",
                "file",
                "config.providers.file.class",
                "org.apache.kafka.common.config.provider.FileConfigProvider",
                "interceptor.classes",
                "com.example.ConsumerInterceptor",
                "login.plugin.tenant",
                "acme",
                "max.poll.records",
                "10");

        assertThat(ConsumerSettings.forProducer(given))
                .containsKeys(
                        "bootstrap.servers",
                        "security.protocol",
                        "sasl.jaas.config",
                        "config.providers",
                        "config.providers.file.class",
                        "login.plugin.tenant",
                        "acks",
                        "enable.idempotence")
                .doesNotContainKeys("interceptor.classes", "max.poll.records");
    }

    @Test
    void theProducerOfDeadLettersCanBeCreatedWhateverTimeoutsAreGivenForTheConsumer() {
        for (Map<String, Object> given : List.<Map<String, Object>>of(
                Map.of(),
                Map.of("request.timeout.ms", "60000"),
                Map.of("linger.ms", 20_000),
                Map.of("max.block.ms", 1))) {
            Map<String, Object> all = new HashMap<>(given);
            all.put("bootstrap.servers", "localhost:9");

            Map<String, Object> settings = ConsumerSettings.forProducer(all);

            assertThat(settings).containsAllEntriesOf(all);
            new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()).close(Duration.ZERO);
        }
    }
}
