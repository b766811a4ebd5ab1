package io.outboxcdc.it.stored;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The monitor reads the file that each release's {@code init} has written. {@link StoredPipelineIT} checks the connectors' files. */
class StoredInitFilesTest {

    private static final String FILE = "init/slot-monitor.properties";

    static final List<StoredRelease> RELEASES = StoredRelease.having(FILE);

    private static final Map<String, String> ENVIRONMENT = Map.of(
            "OUTBOX_DB_HOST", "localhost",
            "OUTBOX_DB_PORT", "5432",
            "OUTBOX_DB_NAME", "shop",
            "OUTBOX_MONITOR_PASSWORD", "monitor",
            "OUTBOX_MAINTENANCE_PASSWORD", "maintenance",
            "CONNECT_URL", "http://localhost:8083",
            "KAFKA_BOOTSTRAP_SERVERS", "localhost:9092");

    @ParameterizedTest
    @FieldSource("RELEASES")
    void theMonitorWatchesBothShards(StoredRelease release) throws Exception {
        Configuration read = ConfigurationReader.read(release.file(FILE), ENVIRONMENT, AlertRule.names());

        assertThat(read.databases())
                .singleElement()
                .satisfies(database -> assertThat(database.slots())
                        .extracting(slot -> slot.slot())
                        .contains("outbox_1_of_2", "outbox_2_of_2"));
        assertThat(read.clusters()).hasSize(1);
    }
}
