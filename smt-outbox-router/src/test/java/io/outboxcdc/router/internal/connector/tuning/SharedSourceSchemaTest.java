package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import org.apache.kafka.connect.data.Schema;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class SharedSourceSchemaTest {

    @Test
    void replacesTheClassNameThatAnEarlierReleaseStored() {
        Map<String, String> stored = new HashMap<>(
                Map.of("sourceinfo.struct.maker", "io.outboxcdc.router.internal.tuning.SharedSourceSchema"));

        SharedSourceSchema.addTo(stored);

        assertThat(stored).containsValue(SharedSourceSchema.class.getName());
    }

    @Test
    void allConfigurationsShareOneSchemaThatEqualsDebeziums() {
        Map<String, String> settings = new HashMap<>(Map.of("topic.prefix", "outbox"));
        Schema stock = sourceSchema(settings);

        SharedSourceSchema.addTo(settings);

        assertThat(sourceSchema(settings)).isEqualTo(stock).isSameAs(sourceSchema(settings));
    }

    @Test
    void aConfiguredClassStays() {
        Map<String, String> settings = new HashMap<>(Map.of("sourceinfo.struct.maker", "com.example.Own"));

        SharedSourceSchema.addTo(settings);

        assertThat(settings.values()).containsExactly("com.example.Own");
    }

    private static Schema sourceSchema(Map<String, String> settings) {
        return new PostgresConnectorConfig(Configuration.from(settings))
                .getSourceInfoStructMaker()
                .schema();
    }
}
