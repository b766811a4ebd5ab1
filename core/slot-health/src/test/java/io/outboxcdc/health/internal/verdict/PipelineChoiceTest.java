package io.outboxcdc.health.internal.verdict;

import io.outboxcdc.admin.model.Pipeline;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class PipelineChoiceTest {

    @ParameterizedTest
    @CsvSource({
        "'mine:outbox:shop other:billing:shop', mine",
        "'mine:outbox:shop other:outbox:crm', mine",
        "'mine-0-of-2:outbox_0_of_2:shop mine-1-of-2:outbox_1_of_2:shop', mine",
        "'mine:outbox:shop other:outbox:shop',",
        "'mine:outbox:shop outbox:billing:shop',"
    })
    void theDefaultSlotHasAReaderOnlyIfThatIsUnambiguous(String connectors, @Nullable String expected) {
        Map<String, Pipeline> deployed = Stream.of(connectors.split(" "))
                .map(connector -> connector.split(":", 3))
                .collect(Collectors.toMap(
                        parts -> parts[0],
                        parts -> Pipeline.of(Map.of("slot.name", parts[1], "database.dbname", parts[2]))));

        assertThat(PipelineChoice.readerOfDefaultSlot(deployed, "shop")).isEqualTo(Optional.ofNullable(expected));
    }
}
