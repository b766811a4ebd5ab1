package io.outboxcdc.health.internal.verdict;

import io.outboxcdc.admin.model.Pipeline;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class PipelineChoiceTest {

    @ParameterizedTest
    @CsvSource({
        "'mine:outbox:shop other:billing:shop', mine",
        "'mine:outbox:shop other:outbox:crm', mine",
        "'mine-2-of-2:outbox_2_of_2:shop mine-1-of-2:outbox_1_of_2:shop', mine",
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

    @ParameterizedTest
    @CsvSource({
        "'a:one:here b:two:here', one two, a b",
        "'a:one:here b:two:here', dbz_publication, a b",
        "'a:one_2_of_2:here b:two:here', one, a",
        "'a:one:here b:two:alias', one two, a b",
        "'a:one:here b:two:there', one dbz_publication, a",
        "'a:one:here b:one:there', one dbz_publication, ''",
        "'a:one:here b:one:here c:two:here', one two, c",
        "'a:one:there b:two:there', three, ''"
    })
    void aConnectorThatMayReadAnotherServerIsLeftOut(String connectors, String names, String expected) {
        Map<String, Pipeline> candidates = new HashMap<>();
        for (String connector : connectors.split(" ", -1)) {
            String[] parts = connector.split(":", 3);
            candidates.put(
                    parts[0],
                    Pipeline.of(
                            Map.of("slot.name", parts[1], "database.hostname", parts[2], "plugin.name", "pgoutput")));
        }

        List<String> readers = PipelineChoice.readersOf(candidates, Set.of(names.split(" ")));

        assertThat(String.join(" ", readers)).isEqualTo(expected);
    }
}
