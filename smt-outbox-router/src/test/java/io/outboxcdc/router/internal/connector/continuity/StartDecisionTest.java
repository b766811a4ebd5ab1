package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ServerHistory;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class StartDecisionTest {

    /** The slot is at 400, and so has passed an offset at 100. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # offset, registered, may discard, awaits a list, starts at
            400,      false,      true,        false,         400
            400,      true,       false,       true,          0
            100,      false,      false,       false,         0
            100,      false,      true,        false,         400
            100,      true,       true,        false,         0
            100,      false,      true,        true,          0
            """)
    void anOffsetIsDiscardedOnlyForAnUnregisteredSlotAndNoListIsSkipped(
            long offset, boolean registered, boolean mayDiscard, boolean awaitsList, long position)
            throws SQLException {
        Optional<SlotRow> registration = Optional.of(
                        new SlotRow("outbox", 50, Instant.EPOCH, false, 0, false, false, Optional.empty()))
                .filter(row -> registered);
        ServerSnapshot server = new ServerSnapshot(
                new ServerHistory("1", 1, Map.of(), 800),
                false,
                "",
                0,
                Optional.of(new ServerSnapshot.Slot(400, false, false, 0)),
                registration,
                false,
                true);
        Map<String, ?> stored =
                Map.of("messageType", "COMMIT", "lsn", offset, "lsn_proc", offset, "lsn_commit", offset);
        KafkaEvidence kafka = new KafkaEvidence("A", GapRule.Kafka.INTACT, "", true);
        Continuity continuity =
                new Continuity("outbox", "outbox", stored, offset, server, kafka, false, Optional.empty());

        StartDecision start =
                StartDecision.of(continuity).orWithoutOffset(() -> mayDiscard).unlessListIsSkipped(awaitsList);

        assertThat(start.decision().position()).isEqualTo(position);
        assertThat(start.failsWith(TaskCode.OFFSET_GAP)).isEqualTo(position == 0);
    }
}
