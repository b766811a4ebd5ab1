package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotContext.Server;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class OffsetChecksTest {

    @ParameterizedTest
    @CsvSource({
        "0/20, 0/20, 0/30,",
        "0/10, 0/20, 0/30,",
        "0/20, , 0/30,",
        "0/20, 0/10, 0/30, OFFSET_GAP",
        "0/20, 0/40, 0/30, OFFSET_AHEAD",
        ", 0/20, 0/30, OFFSET_WITHOUT_SLOT",
        ", , 0/30,",
    })
    void anOffsetHasToLieBetweenTheSlotAndTheServersEnd(
            @Nullable String slot, @Nullable String offset, String end, @Nullable String problem) {
        assertThat(problems("outbox", context(slot, offset, end)))
                .extracting(Problem::code)
                .isEqualTo(Optional.ofNullable(problem).stream().toList());
    }

    /** A mistyped slot name must not be reported as a loss, or the operator recreates a healthy slot. */
    @Test
    void anOffsetForAnotherSlotIsIgnored() {
        assertThat(problems("outbxo", context(null, "0/20", "0/30"))).isEmpty();
    }

    @Test
    void aGapIsReportedWithItsSizeAndWhatToDo() {
        assertThat(problems("outbox", context("0/3000", "0/1000", "0/4000")))
                .singleElement()
                .asString()
                .contains("offset 0/1000", "has confirmed 0/3000", "8.0 kB", "outboxctl slot recover")
                .doesNotContain("DELETE");
    }

    /** As after a restore, once the new server's WAL has come as far as the old one's. */
    @Test
    void anOffsetPastAnUnreadSlotBelongsToAnotherSlot() {
        assertThat(problems("outbox", context("0/1000", "0/3000", "0/4000", "0/1000")))
                .singleElement()
                .asString()
                .contains(
                        "[OFFSET_OF_ANOTHER_SLOT]",
                        "offset 0/3000",
                        "registered at 0/1000",
                        "outboxctl stop --connector orders --delete-offset");
        assertThat(problems("outbox", context("0/1000", "0/1000", "0/4000", "0/1000")))
                .isEmpty();
        assertThat(problems("outbox", context("0/2000", "0/3000", "0/4000", "0/1000")))
                .as("the slot was read")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "OutboxConnector, 1, 0/20,",
        "OutboxConnector, 1, 0/50, OFFSET_GAP",
        "OutboxConnector, 2, 0/20, OFFSET_AHEAD",
        "OutboxConnector, , 0/20, OFFSET_AHEAD",
        "PostgresConnector, 1, 0/20, OFFSET_AHEAD"
    })
    void anOffsetOfAnEarlierTimelineIsLeftToATaskThatChecksIt(
            String plugin, @Nullable Integer timeline, String slot, @Nullable String code) {
        Optional<Lsn> at = Optional.of(Lsn.parse("0/40"));
        ConnectorOffset offset = new ConnectorOffset(Map.of(
                "lsn_commit",
                at.orElseThrow().position(),
                "lsn_proc",
                at.orElseThrow().position(),
                "lsn",
                at.orElseThrow().position(),
                OffsetKey.TIMELINE.key,
                timeline == null ? 0 : timeline));
        ConnectorFacts reader = new ConnectorFacts(
                "orders",
                "",
                new ReportedState("orders", RunState.STOPPED, "", List.of()),
                Map.of("slot.name", "outbox"),
                Reading.known(Optional.of(offset)));
        SlotContext promoted = context(slot, null, slot);
        Pipeline pipeline = Pipeline.of(Map.of("slot.name", "outbox", "connector.class", plugin));

        assertThat(OffsetChecks.of(pipeline, new SlotContext(promoted.server(), promoted.slot(), Optional.of(reader)))
                        .position(2))
                .extracting(Problem::code)
                .isEqualTo(Optional.ofNullable(code).stream().toList());
    }

    private static List<Problem> problems(String slot, SlotContext context) {
        return OffsetChecks.of(Pipeline.of(Map.of("slot.name", slot)), context).position(1);
    }

    private static SlotContext context(@Nullable String slot, @Nullable String offset, String end) {
        return context(slot, offset, end, null);
    }

    private static SlotContext context(
            @Nullable String slot, @Nullable String offset, String end, @Nullable String registered) {
        Server server = new Server(
                "1",
                "shop",
                false,
                Lsn.parse(end),
                1,
                true,
                List.of(),
                Optional.ofNullable(registered)
                        .map(at -> new SlotRegistration(
                                new SlotRow(
                                        "outbox",
                                        Lsn.parse(at).position(),
                                        Instant.EPOCH,
                                        false,
                                        0,
                                        false,
                                        false,
                                        Optional.empty()),
                                false)));
        Optional<ReplicationSlot> found = Optional.ofNullable(slot)
                .map(Lsn::parse)
                .map(confirmed -> new ReplicationSlot(
                        "pgoutput",
                        "shop",
                        Optional.empty(),
                        "",
                        false,
                        false,
                        false,
                        Optional.empty(),
                        Optional.of(confirmed)));
        Optional<ConnectorOffset> stored = Optional.ofNullable(offset)
                .map(Lsn::parse)
                .map(position -> new ConnectorOffset(Map.of("lsn_commit", position.position())));
        return new SlotContext(
                server,
                found,
                Optional.of(new ConnectorFacts(
                        "orders",
                        "",
                        new ReportedState(
                                "orders",
                                RunState.RUNNING,
                                "",
                                List.of(new ReportedState.Task(0, RunState.RUNNING, "", "", Optional.empty()))),
                        Map.of("slot.name", "outbox"),
                        Reading.known(stored))));
    }
}
