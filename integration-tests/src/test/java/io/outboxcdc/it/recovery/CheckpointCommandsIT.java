package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RetainedHistory;
import io.outboxcdc.it.fixture.TableReads;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands start from a checkpoint, say so, and give the answers of a full comparison. */
@Tag("full")
class CheckpointCommandsIT extends RetainedHistory {

    private static final int HISTORY = 30_000;

    @BeforeAll
    static void loadHistory() throws Exception {
        // A redrive can be out of order only if later events overtake a dead letter.
        deploy(ConnectorVariant.DEAD_LETTERS);
        audit();
        load(0, HISTORY);
        audit();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecoveryReadsTheTableTwice(boolean audited) throws Exception {
        List<UUID> expected = new ArrayList<>(topics.idsOf(TOPIC));
        dropSlot(NAME, NAME);
        expected.addAll(write(20));
        outbox.execute("UPDATE outbox_audit_state SET pipeline = '" + (audited ? NAME : "other") + "'");
        try {
            assertThat(TableReads.of(
                            pipeline.stack().postgres()::connect,
                            () -> assertThat(json(0, "slot recover --yes").has("checkpoint"))
                                    .isEqualTo(audited)))
                    .isBetween(2L * HISTORY, 2L * HISTORY + 1_000);
        } finally {
            outbox.execute("UPDATE outbox_audit_state SET pipeline = 'outbox'");
        }

        assertThat(topics.idsOf(TOPIC).stream().sorted().toList())
                .isEqualTo(expected.stream().sorted().toList());
    }

    @Test
    void anUnattendedRecoveryNamesItsCheckpoint() throws Exception {
        UUID lost = loseSlotWith(OutboxRow.of("watched"));
        assertThat(json(0, "slot recover --dry-run --full").has("checkpoint")).isFalse();

        Outboxctl service = watch();
        service.awaitLine("RECOVERED", SOON);

        UUID next = delivered(OutboxRow.of("watched"));
        assertThat(topics.idsOf("outbox.event.watched")).containsExactly(lost, next);
        assertThat(service.output()).contains("checkpoint");
    }

    @Test
    void verifyAndFindReadOlderRecordsOnlyWhereTheyMatter() throws Exception {
        String verify = "verify --since=" + Instant.now();
        UUID id = delivered(OutboxRow.of("recent"));

        assertThat(run(0, verify).output()).contains("checkpoint").containsPattern("records read +\\d{1,2}\\s");
        assertThat(run(0, verify + " --full").output()).containsPattern("records read +30,");
        assertThat(json(0, "find " + id).path("notes").toString()).contains("checkpoint");

        String updated = outbox.text("UPDATE outbox SET created_at = now() WHERE id = '"
                + new UUID(0x4000, Long.MIN_VALUE + HISTORY - 1) + "' RETURNING id");
        JsonNode found = json(0, "find " + updated);
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox WHERE id = '" + updated + "'"));
        assertThat(found.path("records")).hasSize(1);
    }

    @Test
    void aRedriveSeesALaterEventWhoseRowIsMissing() throws Exception {
        OutboxRow row = OutboxRow.of("redriven");
        UUID letter = outbox.insert(row.headers("[]"));
        topics.await("outbox.dead-letter", letter, SOON);
        UUID later = delivered(row);
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox WHERE id = '" + later + "'"));
        audit();
        String redrive = "deadletters redrive --all --yes --set-null=headers";

        assertThat(run(3, redrive).output()).contains("checkpoint", "OUT_OF_ORDER");
        run(0, redrive + " --out-of-order");

        assertThat(topics.idsOf("outbox.event.redriven")).containsExactly(later, letter);
    }
}
