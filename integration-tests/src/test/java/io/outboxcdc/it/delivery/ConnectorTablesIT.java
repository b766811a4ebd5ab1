package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** Commands work on the connector's outbox, {@code billing.outbox}, although {@code public.outbox} exists. Topics have no prefix. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConnectorTablesIT extends OperatedPipeline {
    private static final String BILLING = " --connector=billing";
    private static final String SLOT = "billing_outbox";

    @BeforeAll
    static void deploy() throws SQLException {
        outbox.execute("CREATE SCHEMA billing");
        try (Connection connection = pipeline.stack().postgres().connect()) {
            SqlScripts.bundled()
                    .named(PipelineNames.of("billing")
                            .withOutbox(new TableName("billing", "outbox"))
                            .withInbox(new TableName("billing", "inbox")))
                    .with("outbox.partition_by", "day")
                    .applyTo(connection);
        }
        outbox.execute("GRANT billing_outbox_cdc TO outbox_cdc");
        outbox.insert(OutboxRow.of("undelivered"));
        ConnectorVariant.named("billing")
                .with("slot.name", SLOT)
                .with("publication.name", SLOT)
                .with("table.include.list", "billing.outbox")
                .with(ConnectorVariant.ROUTER + "table.include.list", "billing.outbox")
                .with(ConnectorVariant.ROUTER + "route.topic.replacement", "${routedByValue}")
                .deploy(pipeline.stack().connect());
    }

    @Test
    void maintainCreatesItsPartitionsAlsoWhileConnectIsDown() throws Exception {
        String partitions = "SELECT count(*) FROM pg_inherits WHERE inhparent = 'billing.outbox'::regclass";
        for (String connect : List.of("", " --connect-url=" + pipeline.stack().connectUrl() + "/unavailable")) {
            int before = Integer.parseInt(outbox.text(partitions));
            outbox.execute("UPDATE outbox_cdc_billing.outbox_upkeep SET make_ahead = make_ahead + interval '2 days'");

            run(0, "maintain" + BILLING + connect);

            assertThat(Integer.parseInt(outbox.text(partitions))).isGreaterThan(before);
        }
        assertThat(run(1, "maintain --connector=biling").errors()).contains("biling", "--table");
    }

    @Test
    void theOtherCommandsUseItsTable() throws Exception {
        UUID first = write("invoice");
        topics.await("invoice", first, SOON);

        assertThat(json(0, "find " + first + BILLING).path("rows").asInt()).isOne();
        assertThat(json(0, "verify" + BILLING).toString())
                .contains("billing.outbox")
                .doesNotContain("public.outbox");
        assertThat(run(0, "tail --exit" + BILLING).output()).contains("invoice");
        for (String command : List.of("list", "redrive --all --yes", "discard --all --yes")) {
            assertThat(run(0, "deadletters " + command + BILLING).output()).contains("billing.outbox");
        }
        for (String command : List.of("status", "doctor --probe")) {
            assertThat(run(0, command + BILLING).output()).doesNotContain("public.outbox");
        }
        run(0, "replay --yes " + first + BILLING);
        stop("billing", SLOT);
        run(
                0,
                "slot drop %1$s --accept-loss --confirm=%1$s --server=%2$s"
                                .formatted(SLOT, outbox.text("SELECT system_identifier FROM pg_control_system()"))
                        + BILLING);
        assertThat(outbox.text("SELECT owes_events FROM outbox_cdc_billing.outbox_slot"))
                .isEqualTo("t");
        UUID missing = write("invoice");
        run(0, "slot recover --yes" + BILLING);

        assertThat(topics.idsOf("invoice")).containsExactly(first, first, missing);
        assertThat(outbox.text("SELECT count(*) FROM public.outbox")).isEqualTo("1");
        assertThat(outbox.text("SELECT count(*) FROM outbox_cdc.outbox_slot_log"))
                .isEqualTo("0");
    }

    @Test
    @Order(Integer.MAX_VALUE) // after its deletions, a recovery needs --accept-loss
    void findSaysHowToNameTheTopicOfAnEventWithoutARow() throws Exception {
        UUID id = write("refund");
        topics.await("payment", write("payment"), SOON);

        for (String rows : List.of("aggregate_type = 'refund'", "true")) {
            outbox.execute("DELETE FROM billing.outbox WHERE " + rows);
            assertThat(json(4, "find " + id + BILLING).path("notes").toString()).contains("--topics");
        }
        assertThat(json(0, "find --topics=refund " + id + BILLING)
                        .at("/records/0/topic")
                        .asText())
                .isEqualTo("refund");
    }

    private static UUID write(String type) throws SQLException {
        return UUID.fromString(
                outbox.text("INSERT INTO billing.outbox (aggregate_type, aggregate_id, payload) VALUES ('" + type
                        + "', '1', '{}') RETURNING id"));
    }
}
