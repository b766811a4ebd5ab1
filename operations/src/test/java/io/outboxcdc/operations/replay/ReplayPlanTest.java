package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class ReplayPlanTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # headers, created_at, by time, lost slot,     the blocker names
            jsonb,     timestamp,  true,    ,
            text,      ,           false,   ,
            ,          timestamp,  false,   ,              table.field.event.headers
            hstore,    timestamp,  false,   ,              table.field.event.headers
            json,      ,           true,    ,              created_at
            json,      bigint,     true,    ,              created_at
            jsonb,     timestamp,  false,   billing_slot,  billing_slot
            """)
    void aReplayNeedsAMarkerColumnASlotAndForATimeRangeATimeColumn(
            @Nullable String headers,
            @Nullable String createdAt,
            boolean byTime,
            @Nullable String lostSlot,
            @Nullable String named) {
        ReplaySelection selection =
                new ReplaySelection(List.of(), List.of("order"), List.of(), byTime ? Instant.EPOCH : null, null);
        List<MappedTable> tables = List.of(table("jsonb", "timestamp"), table(headers, createdAt));

        ReplayPlan plan =
                ReplayPlan.of(selection, 1, tables, Stream.ofNullable(lostSlot).toList());

        assertThat(plan.blockers()).hasSize(named == null ? 0 : 1).allMatch(blocker -> blocker.contains(named));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # events, rate,  batch size, batches, interval
            0,        1000,  1000,       0,       PT1S
            3,        1,     1,          3,       PT1S
            1000,     1000,  1000,       1,       PT1S
            1001,     1000,  1000,       2,       PT1S
            12000,    20000, 5000,       3,       PT0.25S
            """)
    void batchesCoverAllEventsAndKeepToTheRate(long events, int rate, int size, long batches, Duration interval) {
        ReplayPlan plan = new ReplayPlan(List.of(), events, 0, Optional.empty(), rate, List.of(), List.of());

        assertThat(plan.batchSize()).isEqualTo(size);
        assertThat(plan.batches()).isEqualTo(batches);
        assertThat(plan.interval()).isEqualTo(interval);
    }

    private static MappedTable table(@Nullable String headers, @Nullable String createdAt) {
        Map<String, Column> columns = new HashMap<>();
        columns.compute("headers", (name, absent) -> column(name, headers));
        columns.compute("created_at", (name, absent) -> column(name, createdAt));
        return new MappedTable(
                TableName.OUTBOX,
                "outbox",
                OutboxTables.of(Optional.empty()).pipeline().routers().get(0),
                columns);
    }

    private static @Nullable Column column(String name, @Nullable String type) {
        return type == null ? null : new Column(name, type, 'U', false, false, false, false, true);
    }
}
