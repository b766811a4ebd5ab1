package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A recovery of rows that their writer has deleted, or has given times of its own. */
@Tag("full")
class WritersRowsIT extends OperatedPipeline {
    private static final String INSERT =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) VALUES ";

    @Test
    void rowsThatTheOwnerDeletedNeedConsent() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "deleting", Layout.SHIPPED, Map.of())) {
            outage.database.execute("BEGIN; SET LOCAL ROLE outbox_owner; " + INSERT
                    + "('order', 'gone', '1', DEFAULT); DELETE FROM outbox WHERE aggregate_id = 'gone'; COMMIT");

            CommandResult refused = outage.pipeline.run("slot recover");

            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.everything()).contains("were deleted", "--accept-loss");
            assertThat(topics.idsOf("deleting.event.order")).hasSize(Outage.DELIVERED);

            outage.pipeline.run("slot recover --accept-loss").expect(0);
            outage.events.awaitAll();

            // The accepted deletion precedes the new slot.
            outage.loseSlots();
            outage.events.write(10);
            outage.recover();
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void theRowsOfOneTransactionKeepTheirInsertOrderWhateverTheirTimes() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "dated", Layout.SHIPPED, Map.of())) {
            String row = "('order', '%s', '%s', now() + interval '%s ms')";
            outage.database.execute("BEGIN; "
                    + INSERT + row.formatted("each", 1, 10) + "; "
                    + INSERT + row.formatted("each", 2, 30) + "; "
                    + INSERT + row.formatted("each", 3, 20) + "; "
                    + INSERT
                    + String.join(
                            ", ",
                            row.formatted("batch", 1, 10),
                            row.formatted("batch", 2, 30),
                            row.formatted("batch", 3, 20))
                    + "; COMMIT");

            outage.recover();

            await().atMost(SOON)
                    .pollInSameThread()
                    .until(() -> outage.pipeline
                                    .records()
                                    .getOrDefault("batch", List.of())
                                    .size()
                            == 3);
            assertThat(outage.pipeline.records().get("each")).containsExactly("1", "2", "3");
            assertThat(outage.pipeline.records().get("batch")).containsExactly("1", "2", "3");
        }
    }
}
