package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class OffsetCheckTest {

    /** The server is system A on timeline 2, and its WAL ends at 100. The slot was registered at 10. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # slot, offset, timeline, system, delivered, moved on purpose, lsn.flush.mode, result
            50,  50, 2, A,   , false, connector, COVERED
            50,  40, 2, A,   , false, connector, GAP
            50,  40, 2, A, 50, false, connector, COVERED
            50,  40, 2, A, 49, true,  connector, GAP
            10,   5, 2, A,   , false, connector, GAP
            50,  40, 2, A,   , false, connector_and_driver, TRUSTED
            10,    , 2, A,   , false, connector, COVERED
            50,    , 2, A, 50, false, connector, COVERED
            50,    , 2, A, 20, false, connector, GAP
            50,    , 2, A, 20, true,  connector, TRUSTED
            50, 200, 2, A,   , false, connector, AHEAD
            50, 200,  ,  ,   , false, connector, AHEAD
            50, 200, 1, A,   , false, connector, FORKED
            50,  40, 1, A,   , false, connector, GAP
            50,  50, 2, B,   , false, connector, OTHER_SYSTEM
              ,  50, 2, A,   , false, connector, SLOT_MISSING
            0,   50, 2, A,   , false, connector, SLOT_LOST
            """)
    void followsTheRulesOfTheTask(
            Long slot,
            Long offset,
            Integer timeline,
            String system,
            Long delivered,
            boolean moved,
            String flushMode,
            OffsetCheck.Result expected) {
        Optional<Lsn> stored = Optional.ofNullable(offset).map(Lsn::new);
        Optional<Lsn> confirmed = Optional.ofNullable(slot).map(Lsn::new);

        OffsetCheck check = new OffsetCheck(
                "outbox",
                Pipeline.of(Map.of("connector.class", "OutboxConnector", "lsn.flush.mode", flushMode)),
                confirmed.map(at -> new ReplicationSlot(
                        "pgoutput", "shop", Optional.empty(), "", slot == 0, false, false, confirmed, confirmed)),
                Optional.of(new SlotRegistration(
                        new SlotRow(
                                "outbox",
                                10,
                                Instant.EPOCH,
                                false,
                                delivered == null ? 0 : delivered,
                                moved,
                                false,
                                Optional.ofNullable(delivered)
                                        .map(at -> new Receipt("outbox", "A", at, false, "", "{}"))),
                        false)),
                stored.map(at -> new ConnectorOffset(Map.of(
                        "lsn_commit",
                        stored.orElseThrow().position(),
                        "lsn_proc",
                        stored.orElseThrow().position(),
                        "lsn",
                        stored.orElseThrow().position(),
                        OffsetKey.TIMELINE.key,
                        timeline == null ? 0 : timeline,
                        OffsetKey.SYSTEM_ID.key,
                        system == null ? "" : system))),
                new OffsetCheck.History("A", 2, new Lsn(100)));

        assertThat(check.result()).isEqualTo(expected);
    }
}
