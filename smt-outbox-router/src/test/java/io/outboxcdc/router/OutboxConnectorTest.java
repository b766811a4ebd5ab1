package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.debezium.config.Field;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OutboxConnectorTest {

    private final OutboxConnector connector = new OutboxConnector();

    @Test
    void theStoredTaskConfigurationNamesNoClassThatAnOlderPluginLacks() {
        connector.start(Map.of("connector.class", OutboxConnector.class.getName(), "topic.prefix", "shop"));

        assertThat(connector.taskConfigs(1))
                .singleElement()
                .asString()
                .contains("shop")
                .doesNotContain("io.outboxcdc");
    }

    @Test
    void extensionsThatAnEarlierReleaseStoredAreNotAddedTwice() {
        Configuration stored = TaskExtensions.addTo(Configuration.from(Map.of("converters", "own")));

        assertThat(TaskExtensions.addTo(stored).asMap())
                .isEqualTo(stored.asMap())
                .containsEntry("converters", "own,outboxDroppedTypes");
    }

    @Test
    void onlyTheStructMakerThatAnEarlierReleaseStoredIsRemoved() {
        String option = "sourceinfo.struct.maker";
        Map<String, String> stored = Map.of(option, "io.outboxcdc.router.internal.tuning.SharedSourceSchema");
        Map<String, String> own = Map.of(option, "com.example.Own");

        assertThat(TaskExtensions.addTo(Configuration.from(stored)).asMap()).doesNotContainKey(option);
        assertThat(TaskExtensions.addTo(Configuration.from(own)).asMap()).containsAllEntriesOf(own);
    }

    @Test
    void debeziumMayNotConfirmTheSlotByItselfWhenTheDatabaseStops() {
        Field drain = PostgresConnectorConfig.DATABASE_SHUTDOWN_DRAIN_TIMEOUT_MS;

        Configuration effective = TaskExtensions.addTo(Configuration.from(Map.of(drain.name(), "30000")));

        assertThat(effective.getLong(drain)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"4.3.3, 0", "' 4.4.1 ', 0", "4.4.0.vendor-7, 0", "'', 0", "4.4.0, 1", "4.4, 1", "true, 1"})
    void validatesTheFixedBrokerVersion(String value, int errors) {
        assertThat(connector.validate(Map.of("fixed.broker.version", value)).configValues())
                .filteredOn(option -> option.name().equals("fixed.broker.version"))
                .singleElement()
                .satisfies(option -> assertThat(option.errorMessages()).hasSize(errors));
    }

    @ParameterizedTest
    @CsvSource({"' FALSE ', 0", "true, 0", "perhaps, 1"})
    void validatesTheGuardOption(String value, int errors) {
        assertThat(connector.validate(Map.of("delivery.guard.required", value)).configValues())
                .filteredOn(option -> option.name().equals("delivery.guard.required"))
                .singleElement()
                .satisfies(option -> assertThat(option.errorMessages()).hasSize(errors));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true", "' 5 ', true", "six, false"})
    void refusesSeveralRequestsInFlight(String value, boolean refused) {
        String key = "producer.override.max.in.flight.requests.per.connection";

        assertThat(connector.validate(Map.of(key, value)).configValues())
                .filteredOn(option ->
                        option.name().equals(key) && !option.errorMessages().isEmpty())
                .hasSize(refused ? 1 : 0);
    }

    @Test
    void aTaskWhoseContinuityCheckHasNotRunPublishesNothing() {
        assertThatThrownBy(new OutboxConnectorTask()::doPoll).hasMessageStartingWith("CONTINUITY_UNCHECKED:");
    }
}
