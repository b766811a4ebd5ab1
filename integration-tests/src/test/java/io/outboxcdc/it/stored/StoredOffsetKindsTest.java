package io.outboxcdc.it.stored;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.connect.reader.ConnectorOffsets;
import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The task and the tools understand the offsets that workers with earlier releases stored. {@code StoredOffsetsIT} collects such files. */
class StoredOffsetKindsTest {

    @ParameterizedTest
    @ValueSource(strings = {"exactly-once", "at-least-once"})
    void everyKeyIsDeclaredWithItsType(String mode) throws IOException {
        Map<String, Class<?>> declared = new HashMap<>();
        for (OffsetKey each : OffsetKey.values()) {
            declared.put(
                    each.key,
                    switch (each.type) {
                        case NUMBER -> Number.class;
                        case TEXT -> String.class;
                        case BOOLEAN -> Boolean.class;
                    });
        }

        assertThat(offsets(mode).values()).hasSize(5).allSatisfy(offset -> {
            assertThat(declared.keySet()).containsAll(offset.keySet());
            offset.forEach((key, value) -> assertThat(value).as(key).isInstanceOf(declared.get(key)));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "row, IN_TRANSACTION",
        "keepalive, BETWEEN_TRANSACTIONS",
        "hold, BETWEEN_TRANSACTIONS",
        "list, START",
        "snapshot, START"
    })
    void eachKindIsRecognized(String name, StoredPosition.Kind kind) throws IOException {
        for (String mode : List.of("exactly-once", "at-least-once")) {
            Map<String, Object> offset = offsets(mode).get(name);
            StoredPosition position = StoredPosition.of(offset).orElseThrow();

            assertThat(position.kind()).isEqualTo(kind);
            assertThat(position.commit()).isEqualTo(((Number) offset.get("lsn_commit")).longValue());
            assertThat(position.quiet().isPresent()).isEqualTo(kind == StoredPosition.Kind.BETWEEN_TRANSACTIONS);
            assertThat(HoldPosition.of(offset).isPresent()).isEqualTo(name.equals("hold"));
            assertThat(ListPosition.of(offset).map(ListPosition::published).orElse(0L))
                    .isEqualTo(name.equals("list") ? 200 : 0);
            assertThat(new ConnectorOffset(offset).isOfUnfinishedSnapshot()).isEqualTo(name.equals("snapshot"));
            assertThat(new ConnectorOffset(offset).systemId().orElseThrow()).containsOnlyDigits();
        }
    }

    @Test
    void anEntryWithoutANumberStillListsTheIdlePartitions() throws IOException {
        JsonNode facts = new StoredRelease("0.8.0").json("offsets/idle-partitions.json");
        Map<String, Object> offset =
                new ConnectorOffsets(facts.required("offsets")).of("own").orElseThrow();

        assertThat(AcksEntry.isNeededBy(offset)).isFalse();
        assertThat(AcksLabel.merge(Map.of(), OffsetKey.ACKS.text(offset))
                        .get("own.event.wide")
                        .partitions())
                .hasSize(79);
        assertThat(StoredPosition.of(offset).orElseThrow().commit())
                .isEqualTo(facts.required("resumedAt").asLong());
    }

    private static Map<String, Map<String, Object>> offsets(String mode) throws IOException {
        return new ObjectMapper()
                .readValue(
                        new File("src/test/resources/stored/0.7.0/offsets/kinds-" + mode + ".json"),
                        new TypeReference<>() {});
    }
}
