package io.outboxcdc.it.commands;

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

import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A second service's pipeline, in a database that also has {@code public.outbox}. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HealthCommandsIT extends OperatedPipeline {

    private static final String CONNECTOR = " --connector=billing";

    @BeforeAll
    static void deployBilling() throws Exception {
        PipelineNames names =
                new PipelineNames("billing", new TableName("billing", "outbox"), new TableName("billing", "inbox"));
        outbox.execute("CREATE SCHEMA billing");
        try (Connection connection = pipeline.stack().postgres().connect()) {
            SqlScripts.bundled().applyTo(connection);
            SqlScripts.bundled().named(names).with("outbox.partition_by", "day").applyTo(connection);
        }
        OwnTableCommandsIT.start(
                "billing",
                "billing.outbox",
                Map.of("slot.name", names.slot(), "publication.name", names.publication()));
    }

    @Test
    void anotherServicesOutboxAndInboxDoNotCount() throws Exception {
        outbox.execute("""
                INSERT INTO public.inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time,
                    header_names, header_values, state)
                VALUES ('mail', '1', gen_random_uuid(), 'orders', 0, 0, now(), '{}', '{}', 'parked')""");

        try {
            assertThat(json(0, "status" + CONNECTOR)
                            .at("/figures/parked_messages")
                            .asText())
                    .isEqualTo("0");
            assertThat(json(3, "status").at("/figures/parked_messages").asText())
                    .isEqualTo("1");
        } finally {
            outbox.execute("DELETE FROM public.inbox_message");
        }
    }

    @Test
    void partitionsThatRunOutAreFailing() throws Exception {
        outbox.execute("UPDATE outbox_cdc_billing.outbox_upkeep SET make_ahead = make_ahead * 10");
        try {
            assertThat(run(3, "status" + CONNECTOR).output())
                    .startsWith("FAILING")
                    .contains("OutboxPartitionsEndSoon");
        } finally {
            outbox.execute("UPDATE outbox_cdc_billing.outbox_upkeep SET make_ahead = DEFAULT");
        }
    }

    @Test
    void withoutHeartbeatsOtherWalIsHealthy() throws Exception {
        outbox.execute("CREATE PUBLICATION quiet FOR TABLE public.outbox WITH (publish = 'insert')");
        outbox.execute("SELECT pg_create_logical_replication_slot('quiet', 'pgoutput')");
        OwnTableCommandsIT.start("quiet", "public.outbox", Map.of("heartbeat.interval.ms", "0"));
        delivered(OutboxRow.of("order"));
        outbox.execute("CREATE TABLE busy AS SELECT generate_series(1, 300000)");

        assertThat(run(0, "status --wait=90s --connector=quiet").output())
                .startsWith("HEALTHY")
                .contains("heartbeat.interval.ms")
                .doesNotContain("not delivering");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aFrozenBrokerIsNamed() throws Exception {
        pipeline.stack().kafkaProcess().freeze();
        try {
            assertThat(run(4, "status --wait=1h" + CONNECTOR).output()).containsPattern("Topics +UNKNOWN");
            assertThat(json(3, "doctor" + CONNECTOR).findValuesAsText("code")).contains("KAFKA");
        } finally {
            pipeline.stack().kafkaProcess().thaw();
        }
    }

    /** The wait is longer than the test's own timeout. */
    @Test
    void theRestIsReportedWhileConnectOrKafkaHangs() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String connect = CONNECTOR + " --connect-url=127.0.0.1:" + silent.getLocalPort();
            String kafka = " --bootstrap-servers=127.0.0.1:" + silent.getLocalPort();

            assertThat(run(4, "status --wait=1h" + connect).output())
                    .containsPattern("Connector +UNKNOWN")
                    .contains("billing_outbox");
            assertThat(run(4, "status --wait=1h" + CONNECTOR + kafka).output())
                    .startsWith("UNKNOWN")
                    .containsPattern("Topics +UNKNOWN.* 5 s");
            assertThat(json(3, "doctor" + connect + kafka).findValuesAsText("code"))
                    .contains("KAFKA", "KAFKA_CONNECT");
            assertThat(json(3, "doctor" + CONNECTOR + kafka).findValuesAsText("code"))
                    .contains("KAFKA")
                    .doesNotContain("KAFKA_CONNECT");
        }
    }
}
