package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.sql.Connection;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A recovery reports the missing rows that were deleted where the connector's task cannot count them. */
@Tag("full")
class DeletedRowsIT extends OperatedPipeline {
    private static final Map<String, String> ROWS_KEPT = Map.of("recovery.rows.kept", "true");
    private static final String CLEANUP =
            "DELETE FROM outbox WHERE id IN (SELECT id FROM outbox ORDER BY seq DESC LIMIT 100)";

    @Test
    void fromAListThatIsReplaced() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "replaced", Layout.OWN_TABLE, ROWS_KEPT)) {
            outage.recoverUpToGate();
            outage.loseSlots();
            outage.openGate();
            outage.database.execute("DELETE FROM outbox WHERE seq <= 50; " + CLEANUP);

            assertThat(outage.pipeline.run("slot recover").expect(3).number("/lost"))
                    .isEqualTo(100);
            assertThat(topics.idsOf("replaced.event.order")).hasSize(Outage.DELIVERED + Outage.BACKLOG - 100);
        }
    }

    @Test
    void betweenThePlanAndAReinsertion() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "reinserted", Layout.OWN_TABLE, ROWS_KEPT);
                Connection open = outage.pipeline.address.connect()) {
            outage.database.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, REPLICA IDENTITY FULL");
            Sql.execute(open, "BEGIN; SELECT pg_current_xact_id()");
            Outboxctl command = recover(outage, "--yes");
            command.awaitLine("Waiting for open transactions", SOON);
            Sql.execute(open, CLEANUP + "; COMMIT");

            assertThat(command.expect(3, SOON).everything()).contains("[LISTED_ROWS_GONE] 100 ");
            assertThat(topics.idsOf("reinserted.event.order")).hasSize(Outage.DELIVERED + Outage.BACKLOG - 100);
        }
    }

    /** The slot delivers the 30 deleted rows that it holds, so only the 70 in its gap are lost. */
    @ParameterizedTest
    @ValueSource(strings = {"yes", "watch"})
    void beforeAReinsertionThatKeepsTheSlotsPosition(String flag) throws Exception {
        String name = "kept" + flag;
        try (Outage outage = new Outage(pipeline.stack(), name, Layout.OWN_TABLE, ROWS_KEPT);
                Connection open = outage.pipeline.address.connect()) {
            outage.database.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, REPLICA IDENTITY FULL");
            outage.database.execute("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
            outage.events.write(30);
            outage.connect.resume(name);
            outage.awaitFailure("OFFSET_GAP");
            Sql.execute(open, "BEGIN; LOCK outbox IN ROW EXCLUSIVE MODE");
            Outboxctl command = recover(outage, "--" + flag);
            try {
                command.awaitLine("holds a lock on the outbox", SOON);
                Sql.execute(open, CLEANUP + "; COMMIT");

                if (flag.equals("watch")) {
                    command.awaitLine(" INCOMPLETE .*LISTED_ROWS_GONE. 70 ", SOON);
                } else {
                    assertThat(command.expect(3, SOON).everything()).contains("[LISTED_ROWS_GONE] 70 ");
                }
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(Set.copyOf(topics.idsOf(name + ".event.order")))
                                .hasSize(Outage.DELIVERED + Outage.BACKLOG + 30 - 70));
            } finally {
                command.kill();
            }
        }
    }

    private Outboxctl recover(Outage outage, String flag) throws IOException {
        return Outboxctl.spawn(
                TestStacks.environment(pipeline.stack(), outage.pipeline.address.jdbcUrl()),
                "slot",
                "recover",
                flag,
                "--connector=" + outage.pipeline.name);
    }
}
