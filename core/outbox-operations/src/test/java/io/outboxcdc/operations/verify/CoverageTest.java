package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.service.PostgresUrl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class CoverageTest {

    @ParameterizedTest
    @CsvSource({
        "InsertHeader, other, false, , READ",
        "InsertHeader, other, true, , UNCERTAIN",
        "InsertHeader, outbox.event.order, false, other, UNCERTAIN",
        "Filter, other, false, , FILTERED",
        "io.debezium.transforms.Filter, outbox.event.order, false, , UNCERTAIN",
        "com.example.Own, other, false, , UNCERTAIN",
        "com.example.Own, other, false, other, READ",
        "com.example.Own, outbox.event.order, false, , READ"
    })
    void anEventCanBeLostOnlyIfItsTopicWasRead(
            String transform, String existing, boolean hidden, @Nullable String given, Coverage.Reach reach) {
        Pipeline pipeline = Pipeline.of(
                Map.of("transforms", "o,t", "transforms.o.type", "OutboxRouter", "transforms.t.type", transform));
        EventTopics topics = EventTopics.of(pipeline);
        VerifyOptions options = VerifyOptions.of(
                new DatabaseAddress(PostgresUrl.parse("postgresql://unused/db", Map.of())),
                OutboxTables.of(Optional.of(pipeline)),
                Optional.empty(),
                List.of(),
                new Properties(),
                given == null ? topics : topics.only(Set.of(given)),
                Duration.ZERO);
        Coverage coverage = new Coverage(options, Set.of(existing), topic -> hidden);

        assertThat(coverage.of(
                        new MappedTable(
                                OutboxTables.DEFAULT_TABLE,
                                "outbox",
                                pipeline.routers().get(0),
                                Map.of()),
                        "order"))
                .isEqualTo(reach);
        assertThat(coverage.doubts()).hasSize(reach == Coverage.Reach.UNCERTAIN ? 1 : 0);
    }
}
