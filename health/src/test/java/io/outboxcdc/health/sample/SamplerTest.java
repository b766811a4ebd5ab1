package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** A source that cannot be read affects only its own part of a sample. */
class SamplerTest {

    private final Driver driver = new FailingDriver();

    @BeforeEach
    void register() throws SQLException {
        DriverManager.registerDriver(driver);
    }

    @AfterEach
    void deregister() throws SQLException {
        DriverManager.deregisterDriver(driver);
    }

    @Test
    void aReadingThatFailsForAnyReasonIsNotKnownForItsDatabaseAlone() {
        List<DatabaseTarget> databases =
                List.of(database("strange", FailingDriver.URL), database("down", "jdbc:postgresql://127.0.0.1:1/shop"));
        try (Sources sources = new Sources(databases, List.of())) {
            Sampler sampler =
                    new Sampler(Clock.systemUTC(), sources, databases, Thresholds.USUAL, Duration.ofSeconds(5));

            List<SlotStatus> slots = sampler.sample().slots();

            assertThat(slots).extracting(slot -> slot.finding().state()).containsOnly(SlotState.UNKNOWN);
            assertThat(slots.get(0).finding().cause()).contains("duplicate element: outbox");
            assertThat(slots.get(1).finding().cause()).contains("refused");
        }
    }

    @Test
    void aHostThatIsNotThereIsNamed() {
        List<DatabaseTarget> databases = List.of(database("shop", "jdbc:postgresql://database.invalid/shop"));
        List<ConnectTarget> clusters = List.of(new ConnectTarget(
                "main",
                URI.create("http://connect.invalid:8083"),
                Optional.empty(),
                Optional.empty(),
                Set.of(),
                Map.of(),
                List.of()));
        try (Sources sources = new Sources(databases, clusters)) {
            assertThat(sources.readDatabases().values())
                    .singleElement()
                    .satisfies(
                            read -> assertThat(read.reason().orElseThrow()).contains("unknown host database.invalid"));
            assertThat(sources.readClusters(Map.of(), Map.of()).values())
                    .singleElement()
                    .satisfies(read -> assertThat(
                                    read.reading().problem().orElseThrow().cause())
                            .isEqualTo("Kafka Connect at http://connect.invalid:8083 does not answer: unknown host"));
        }
    }

    /** A Prometheus rule cannot fire on a metric that is absent. */
    @Test
    void aMissingConnectorIsKnownToHaveNothingInKafka() {
        HealthSample.ClusterStatus cluster = new HealthSample.ClusterStatus(
                "main",
                Reading.known(Map.of()),
                Map.of(),
                List.of("outbox"),
                Optional.of(Reading.known(Map.of())),
                List.of());

        assertThat(cluster.kafkaOf("outbox")).contains(Reading.known(KafkaFacts.NONE));
    }

    private static DatabaseTarget database(String name, String url) {
        return new DatabaseTarget(
                name,
                url,
                "monitor",
                "",
                List.of(new ExpectedSlot(
                        name,
                        "outbox",
                        "outbox",
                        "public.outbox",
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        Set.of())),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                List.of());
    }
}
