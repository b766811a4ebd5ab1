package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code slot recover} loses no event, whatever interrupts it. */
@Tag("full")
class SlotRecoverIT extends OperatedPipeline {
    private static final String NAME = "outbox";
    private static final String CREATE_SLOT = "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')";

    @BeforeAll
    static void deploy() {
        pipeline.deployConnector();
    }

    @BeforeEach
    void emptyTheOutbox() throws SQLException {
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox"));
    }

    @Test
    @Tag("smoke")
    @Tag("basic")
    void oneCommandReplaysExactlyWhatKafkaLacks() throws Exception {
        OutboxRow row = OutboxRow.of("missing");
        UUID before = delivered(row);
        dropSlot(NAME, NAME);
        List<UUID> all = List.of(before, outbox.insert(row), outbox.insert(row));

        assertThat(json(0, "slot recover --dry-run").path("planned").asInt()).isEqualTo(2);
        assertThat(run(1, "slot recover --yes --since=1h").errors()).contains("--accept-loss");
        assertThat(run(1, "slot recover other --yes").errors()).contains("reads slot outbox");
        assertThat(outbox.text("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");

        assertThat(json(0, "slot recover --yes").path("verdict").asText()).isEqualTo("clean");
        assertThat(topics.idsOf("outbox.event.missing")).isEqualTo(all);
        assertThat(json(0, "slot recover").path("status").asText()).isEqualTo("nothing-to-do");
    }

    @Test
    void aDiscardedDeadLetterIsReplayedOnlyIfItsRowWasWrittenAgain() throws Exception {
        OutboxRow invalid = OutboxRow.of("discarded").key(" ");
        outbox.insertUnchecked(invalid);
        UUID corrected = outbox.insertUnchecked(invalid);
        delivered(OutboxRow.of("discarded"));
        run(0, "deadletters discard --all --yes");
        dropSlot(NAME, NAME);
        outbox.dropAllChecks();
        outbox.execute("WITH old AS (DELETE FROM outbox WHERE id = '" + corrected
                + "' RETURNING *) INSERT INTO outbox SELECT id, aggregate_type, 'new', event_type, payload FROM old");

        assertThat(json(0, "slot recover --yes --accept-loss").path("replayed").asInt())
                .isOne();

        assertThat(topics.idsOf("outbox.event.discarded")).endsWith(corrected);
        run(0, "deadletters list");
    }

    @Test
    void anIntactSlotIsKept() throws Exception {
        delivered(OutboxRow.of("intact"));
        stop(NAME, NAME);
        UUID deleted = outbox.insert(OutboxRow.of("intact"));
        outbox.execute("DELETE FROM outbox WHERE id = '" + deleted + "'");

        run(0, "slot recover --yes");

        assertThat(topics.idsOf("outbox.event.intact")).contains(deleted);
        awaitDeletionPassed();
    }

    @Test
    void eventsThatARunningConnectorSkippedAreReplayed() throws Exception {
        delivered(OutboxRow.of("skipped"));
        dropSlot(NAME, NAME);
        UUID skipped = outbox.insert(OutboxRow.of("skipped"));
        // Registering a new slot without a replay makes the task accept the gap.
        outbox.execute(CREATE_SLOT);
        outbox.execute("UPDATE outbox_slot SET registered_lsn = pg_current_wal_lsn(), registered_at = now()");
        pipeline.stack().connect().deleteOffsets(NAME);
        pipeline.stack().connect().resume(NAME);
        delivered(OutboxRow.of("later"));

        assertThat(json(0, "slot recover --yes").path("action").asText()).isEqualTo("replay");

        assertThat(topics.idsOf("outbox.event.skipped")).hasSize(2).endsWith(skipped);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stopping", "Listing", "Recreating", "Completing", "Replacing", "Resuming", "Verifying"})
    void aRerunCompletesAKilledListing(String step) throws Exception {
        assertRerunCompletes(step, false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Reinserting", "Advancing", "Replayed", "Deleting"})
    void aRerunCompletesAKilledReinsertion(String step) throws Exception {
        assertRerunCompletes(step, true);
    }

    private static void assertRerunCompletes(String step, boolean usableSlot) throws Exception {
        OutboxRow row = OutboxRow.of(step);
        UUID before = delivered(row);
        dropSlot(NAME, NAME);
        UUID missing = outbox.insert(row);
        if (usableSlot) {
            outbox.execute(CREATE_SLOT);
        }
        Outboxctl killed = Outboxctl.spawn(environment(), "slot", "recover", "--yes");
        killed.awaitLine("^" + step, SOON);
        killed.signal("KILL");
        killed.awaitExit(SOON);
        UUID after = outbox.insert(row);

        run(0, "slot recover --yes");

        assertThat(topics.idsOf("outbox.event." + step)).containsExactly(before, missing, after);
    }

    /** As Strimzi does with a connector that was stopped over REST. */
    @Test
    void aConnectorThatIsResumedMidwayIsNoticedAndNothingIsLost() throws Exception {
        UUID before = delivered(OutboxRow.of("resumed"));
        dropSlot(NAME, NAME);
        UUID missing = outbox.insert(OutboxRow.of("resumed"));
        outbox.execute(CREATE_SLOT);
        Outboxctl recovery;
        try (Connection writer = pipeline.stack().postgres().connect();
                Statement statement = writer.createStatement()) {
            // Holds the recovery before it reinserts the row.
            statement.execute("BEGIN; LOCK outbox IN ROW EXCLUSIVE MODE");
            recovery = Outboxctl.startWith(environment(), "slot", "recover", "--yes");
            await().atMost(SOON)
                    .until(() -> outbox.text("SELECT count(*) FROM pg_locks WHERE mode = 'ShareRowExclusiveLock'")
                            .equals("1"));
            pipeline.stack().connect().resume(NAME);
            await().atMost(SOON)
                    .until(() -> pipeline.stack()
                            .connect()
                            .status(NAME)
                            .orElseThrow()
                            .connector()
                            .name()
                            .equals("RUNNING"));
        }

        recovery.expect(1, SOON);
        assertThat(recovery.errors()).contains("spec.state: stopped", "strimzi.io/pause-reconciliation");
        assertThat(outbox.text("SELECT owes_events FROM outbox_slot")).isEqualTo("t");

        run(0, "slot recover --yes");

        assertThat(topics.idsOf("outbox.event.resumed")).containsExactly(before, missing);
    }

    /** As maintenance does, so that the next test's recovery needs no consent. */
    private static void awaitDeletionPassed() {
        await().atMost(SOON).pollInSameThread().until(() -> {
            outbox.execute("CHECKPOINT");
            outbox.execute("SELECT outbox_look_at_deletions()");
            return outbox.text("SELECT outbox_deleted_events('" + NAME + "', false) IS NULL")
                    .equals("t");
        });
    }
}
