package io.outboxcdc.sql.internal.task;

import io.outboxcdc.sql.PipelineNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class OutboxNameTest {

    private final Map<String, String> file = new HashMap<>(Map.of(
            "transforms", "route, stock",
            "transforms.route.type", "io.outboxcdc.router.OutboxRouter",
            "transforms.stock.type", "io.debezium.transforms.outbox.EventRouter"));

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "order-entry"})
    void theDefaultsAreTheNamesThatTheSchemaInstalls(String name) {
        PipelineNames installed = PipelineNames.of(name);
        file.put("outbox.name", name);

        assertThat(ConnectorDefaults.addTo(file))
                .containsEntry("database.user", installed.role("cdc"))
                .containsEntry("slot.name", installed.slot())
                .containsEntry("publication.name", installed.publication())
                .containsEntry("topic.prefix", name)
                .containsEntry("snapshot.mode", "no_data")
                .containsEntry("transforms.route.route.topic.replacement", name + ".event.${routedByValue}")
                .containsEntry("transforms.route.dead.letter.topic", name + ".dead-letter")
                .doesNotContainKey("transforms.stock.dead.letter.topic");
    }

    @Test
    void aFileWithoutTheNameGetsOnlyTheSafeDefaults() {
        assertThat(ConnectorDefaults.addTo(file).keySet())
                .filteredOn(key -> !file.containsKey(key))
                .containsOnly(
                        "publication.autocreate.mode",
                        "event.converting.failure.handling.mode",
                        "message.prefix.include.list");
    }

    @Test
    void theFileOverridesEachDefault() {
        file.putAll(Map.of(
                "outbox.name", "billing",
                "slot.name", "own",
                "table.exclude.list", "public.audit",
                "transforms.route.dead.letter.topic", "letters"));

        assertThat(ConnectorDefaults.addTo(file)).containsAllEntriesOf(file).doesNotContainKey("table.include.list");
    }
}
