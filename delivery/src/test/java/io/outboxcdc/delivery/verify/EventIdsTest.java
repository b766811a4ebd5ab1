package io.outboxcdc.delivery.verify;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

class EventIdsTest {
    @Test
    void differentIdsGetDifferentKeysAndAreReportedUnchanged(@TempDir Path folder) {
        List<String> all = new ArrayList<>(List.of(
                "",
                "0",
                "-0",
                "1",
                "01",
                "+1",
                "1.0",
                "-7",
                "9223372036854775807",
                "1-1-1-1-1",
                "注文\n1",
                "x".repeat(70_000),
                new UUID(0, 1).toString()));
        new Random(1).longs(2_000).forEach(number -> all.add("evt_" + number));

        try (EventIds ids = new EventIds(folder)) {
            for (List<String> batch : List.of(all.subList(0, 500), all)) {
                List<UUID> keys = batch.stream().map(ids::key).toList();

                assertThat(keys.stream().map(ids.ids(keys)::get).toList()).isEqualTo(batch);
            }
        }
        assertThat(folder).isEmptyDirectory();
    }
}
