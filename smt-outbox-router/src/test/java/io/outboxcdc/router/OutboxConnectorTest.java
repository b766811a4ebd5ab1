package io.outboxcdc.router;

import io.debezium.config.Configuration;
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
                .containsEntry("converters", "own,outboxDroppedTypes")
                .containsKey("sourceinfo.struct.maker");
    }

    @ParameterizedTest
    @CsvSource({"' FALSE ', 0", "true, 0", "perhaps, 1"})
    void validatesTheGuardOption(String value, int errors) {
        assertThat(connector.validate(Map.of("delivery.guard.required", value)).configValues())
                .filteredOn(option -> option.name().equals("delivery.guard.required"))
                .singleElement()
                .satisfies(option -> assertThat(option.errorMessages()).hasSize(errors));
    }

    @Test
    void aTaskWhoseContinuityCheckHasNotRunPublishesNothing() {
        assertThatThrownBy(new OutboxConnectorTask()::doPoll).hasMessageStartingWith("CONTINUITY_UNCHECKED:");
    }
}
