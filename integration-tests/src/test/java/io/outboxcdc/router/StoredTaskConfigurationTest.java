package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.outboxcdc.it.stored.StoredRelease;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.Reader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

import static org.assertj.core.api.Assertions.assertThat;

/** Connect starts an upgraded task with the configuration that the earlier release has stored for it. */
class StoredTaskConfigurationTest {

    static final List<StoredRelease> TASKS = StoredRelease.having("tasks.json");
    static final List<StoredRelease> SERVERS = StoredRelease.having("debezium-server.properties");

    @ParameterizedTest
    @FieldSource("TASKS")
    void aTaskOfConnectIsValid(StoredRelease release) throws Exception {
        assertValid(
                Configuration.from(StoredRelease.map(release.json("tasks.json").at("/0/config"))), "outbox");
    }

    @ParameterizedTest
    @FieldSource("SERVERS")
    void theSourceOfDebeziumServerIsValid(StoredRelease release) throws Exception {
        Properties file = new Properties();
        try (Reader reader = Files.newBufferedReader(release.file("debezium-server.properties"))) {
            file.load(reader);
        }

        assertValid(Configuration.from(file).subset("debezium.source.", true), "billing_outbox");
    }

    private static void assertValid(Configuration stored, String slot) throws ClassNotFoundException {
        // The worker resolves the references in these two.
        Configuration config = TaskExtensions.addTo(stored.edit()
                .with("database.hostname", "localhost")
                .with("database.port", 5432)
                .build());

        List<String> problems = new ArrayList<>();
        PostgresConnectorConfig parsed = new PostgresConnectorConfig(config);
        config.validateAndRecord(PostgresConnectorConfig.ALL_FIELDS, problems::add);
        assertThat(problems).isEmpty();
        assertThat(parsed.slotName()).isEqualTo(slot);
        assertThat(config.getString("converters")).isEqualTo("outboxDroppedTypes");
        for (String value : config.asMap().values()) {
            if (value.startsWith("io.outboxcdc.")) {
                Class.forName(value);
            }
        }
        try (OutboxRouter<?> router = new OutboxRouter<>()) {
            router.configure(config.subset("transforms.outbox.", true).asMap());
        }
    }
}
