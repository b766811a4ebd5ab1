package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code deploy} and the monitor report the same findings on a running pipeline with two outboxes. */
@Tag("full")
class SharedChecksIT extends OnSharedPipeline {

    private static final ConnectorVariant TENANTS = ConnectorVariant.named("tenants")
            .with("table.include.list", "t\\d\\.outbox")
            .with("transforms.outbox.table.include.list", "t\\d\\.outbox")
            .with("topic.heartbeat.prefix", "beat");

    @TempDir
    private static Path folder;

    private static SlotMonitor monitor;

    @BeforeAll
    static void start() throws Exception {
        outbox.execute("""
                ALTER ROLE outbox_monitor PASSWORD 'monitor';
                CREATE SCHEMA t1; CREATE SCHEMA t2;
                CREATE TABLE t1.outbox (LIKE public.outbox) PARTITION BY RANGE (created_at);
                CREATE TABLE t1.rest PARTITION OF t1.outbox DEFAULT;
                CREATE TABLE t2.outbox (LIKE public.outbox);
                CREATE PUBLICATION tenants FOR TABLE t1.outbox, t2.outbox WITH (publish = 'insert', publish_via_partition_root)
                """);
        outbox.execute("SELECT pg_create_logical_replication_slot('tenants', 'pgoutput')");
        assertThat(deploy(0, "tenants", TENANTS)).contains("Connector tenants delivers");
        List<String> settings = List.of(
                "sample.interval=500ms",
                "action.restart=off",
                "databases=shop",
                "database.shop.jdbc.url=" + jdbcUrl(),
                "database.shop.password=monitor",
                "database.shop.slots=tenants",
                "database.shop.slot.tenants.table=t1.outbox",
                "database.shop.slot.tenants.connector=main/tenants",
                "connect.clusters=main",
                "connect.main.url=" + pipeline.stack().connectUrl(),
                "connect.main.kafka.bootstrap.servers=" + pipeline.stack().bootstrapServers());
        monitor = TestMonitors.start(folder, Map.of(), settings);
    }

    @AfterAll
    static void stop() {
        if (monitor != null) {
            monitor.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUBLICATION_ROW_FILTER    | t2.outbox | ALTER PUBLICATION tenants SET TABLE t1.outbox, t2.outbox WHERE (length(aggregate_id) > 5)
            TABLE_NOT_LOGGED          | t1.rest   | ALTER TABLE t1.rest SET UNLOGGED
            PUBLICATION_WITHOUT_TABLE | t2.outbox | ALTER PUBLICATION tenants DROP TABLE t2.outbox
            """)
    void bothReportLostEventsAndTheirFixRepairsIt(String code, String object, String fault) throws Exception {
        outbox.execute(fault);

        String[] finding =
                line(deploy(1, "tenants", TENANTS, "--dry-run"), code).split("\\. To do: ", 2);

        String statements = finding[1].substring(finding[1].indexOf("ALTER"));
        assertThat(finding[0]).contains(object);
        assertThat(finding[1]).contains("recover-and-fail-over.md#after-a-dropped-publication");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                .at("/slots/0")
                                .toString())
                        .contains("PUBLICATION_BROKEN", finding[0], statements));
        outbox.execute(statements);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                .at("/slots/0/state")
                                .asText())
                        .isEqualTo("OK"));
    }

    @Test
    void bothReportATopicThatRejectsLargeRecords() throws Exception {
        kafka().createTopic("outbox.event.small", Map.of("max.message.bytes", "65536"));
        try {
            await().atMost(SOON)
                    .until(() -> TestMonitors.detail(monitor.url())
                            .at("/databases/0/preflight")
                            .toString()
                            .contains("outbox.event.small"));

            assertThat(TestMonitors.detail(monitor.url())
                            .at("/databases/0/preflight")
                            .toString())
                    .contains(line(deploy(0, "tenants", TENANTS, "--dry-run"), "TOPIC_MAX_MESSAGE_BYTES"));
        } finally {
            // The limit would block the other tests' deployments.
            kafka().configure("outbox.event.small", "max.message.bytes", "1048588");
        }
    }

    @Test
    void aSecondServiceIsAdvisedToUseItsOwnNameAndPrefix() throws Exception {
        ConnectorVariant billing = ConnectorVariant.named("billing").with("topic.prefix", "tenants");
        await().atMost(SOON)
                .until(() -> ConnectCalls.offsets(pipeline.stack().connect(), "tenants")
                        .isPresent());
        // Paused, so that the new slot stays ahead of the first service's offset.
        pipeline.stack().connect().pause("tenants");
        try {
            await().atMost(SOON)
                    .until(() -> pipeline.stack()
                            .connect()
                            .status("tenants")
                            .orElseThrow()
                            .tasks()
                            .get(0)
                            .state()
                            .name()
                            .equals("PAUSED"));
            billing.createTable(outbox, "jsonb");

            assertThat(deploy(1, "billing", billing)).contains("[TOPIC_PREFIX_SHARED] connector tenants");
            assertThat(deploy(1, "tenants", billing))
                    .contains("[CONNECTOR_NAME_TAKEN]", "[OFFSET_GAP]", "--connector")
                    .doesNotContain("DELETE");
        } finally {
            pipeline.stack().connect().resume("tenants");
        }
    }

    /** The producer waits forever for a partition that does not exist, while the task stays RUNNING and holds its slot. */
    @Test
    void aStalledConnectorIsNotReportedAsDelivering() throws Exception {
        ConnectorVariant stalled = ConnectorVariant.named("stalled")
                .withDebeziumsClass()
                .with("transforms.outbox.table.fields.additional.placement", "shard:partition");
        stalled.createTable(outbox, "jsonb");
        outbox.execute("ALTER TABLE stalled ADD shard int");
        outbox.execute(
                "INSERT INTO stalled (id, aggregate_type, aggregate_id, payload, shard) VALUES (gen_random_uuid(), 'stalled', '1', '{}', 99)");
        stalled.deploy(pipeline.stack().connect());
        await().atMost(SOON).until(() -> outbox.slotIsRead("stalled"));

        assertThat(deploy(1, "stalled", stalled))
                .contains("No change", "[DELIVERY_STALLED]")
                .doesNotContain("stalled delivers");
    }

    private static String line(String output, String code) {
        assertThat(output).contains("[" + code + "]");
        return output.substring(output.indexOf("[" + code + "]"))
                .lines()
                .findFirst()
                .orElseThrow();
    }

    private static String deploy(int exit, String name, ConnectorVariant variant, String... more) throws Exception {
        Path file = Files.writeString(folder.resolve("connector.json"), variant.json());
        Stream<String> arguments = Stream.of(
                "deploy",
                file.toString(),
                "--connector=" + name,
                "--connect-url=" + pipeline.stack().connectUrl(),
                "--jdbc-url=" + jdbcUrl() + "?user=outbox_monitor",
                "--bootstrap-servers=" + pipeline.stack().bootstrapServers());
        return Outboxctl.startWith(
                        Map.of("PGPASSWORD", "monitor"),
                        Stream.concat(arguments, Stream.of(more)).toArray(String[]::new))
                .expect(exit, SOON)
                .everything();
    }

    private static String jdbcUrl() {
        PostgresAddress postgres = pipeline.stack().postgres();
        return TestStacks.jdbcUrl(postgres);
    }
}
