package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Recoveries without commit timestamps or the audit, counted from Kafka. */
@Tag("full")
class RecoveryEvidenceIT {
    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', 'same', '\"%s ' || n || '\"' FROM generate_series(1, %d) n";

    private static StackWithoutCommitTimes servers;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        servers = StackWithoutCommitTimes.start(TestHome.options(), folder.resolve("primary"));
    }

    @AfterAll
    static void stop() throws IOException {
        servers.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHIPPED", "OWN_TABLE"})
    void expiredRecordsAreNotRepeatedByOneRecoveryAfterAnother(Layout layout) throws Exception {
        LocalStack stack = servers.stack();
        String name = layout.name().toLowerCase(Locale.ROOT);
        try (RepairPipeline own = new RepairPipeline(stack, name, layout, Map.of());
                SequencedEvents events = new SequencedEvents(stack, own.address, name + ".event.order", 10, 100)) {
            own.execute("SELECT pg_current_xact_id()");
            own.awaitConfirmed(own.shards.get(0));
            events.write(100);
            for (int expired : List.of(100, 130)) {
                events.awaitArrived(expired, RepairPipeline.SOON);
                ExpiredRecords.awaitPassed(stack, own.address, name, "true");
                ExpiredRecords.purge(stack, name + ".event.order");
                own.stop(own.shards.get(0));
                own.execute("SELECT pg_drop_replication_slot(?)", name);
                events.write(30);

                CommandResult result = own.run("slot recover"
                                + (layout == Layout.OWN_TABLE ? " --accept-loss --accept-reordering" : ""))
                        .expect(0);

                assertThat(result.number("/not_replayed/PASSED")).isEqualTo(expired);
            }
            events.assertAllArriveOnce();
            stack.connect().delete(name);
        }
    }

    @Test
    void eventsThatWereDeliveredBesideAnOpenTransactionAreNotReplayedUnasked() throws Exception {
        LocalStack stack = servers.stack();
        try (RepairPipeline own = new RepairPipeline(stack, "beside", Layout.SHIPPED, Map.of());
                SequencedEvents events = new SequencedEvents(stack, own.address, "beside.event.order", 10, 100)) {
            events.write(10);
            ExpiredRecords.awaitPassed(stack, own.address, own.name, "true");
            try (Connection open = own.address.connect()) {
                open.setAutoCommit(false);
                Sql.execute(open, "CREATE TABLE elsewhere ()");
                events.write(300);
                events.awaitArrived(310, RepairPipeline.SOON);
                ExpiredRecords.awaitSampled(stack, own.address, own.name);
                ExpiredRecords.purge(stack, "beside.event.order");
                own.stop(own.shards.get(0));
            }
            own.execute("SELECT pg_drop_replication_slot('beside')");
            events.write(30);

            assertThat(own.run("slot recover").expect(1).text()).contains("--removed-records");
            CommandResult skipped = own.run("slot recover --accept-loss --removed-records=skip");

            assertThat(skipped.number("/not_replayed/PASSED")).isEqualTo(10);
            assertThat(skipped.number("/not_replayed/UNCERTAIN")).isEqualTo(300);
            assertThat(skipped.text()).containsPattern("warning: .*--removed-records=skip.*--watch");
            events.assertAllArriveOnce();
            stack.connect().delete(own.name);
        }
    }

    @Test
    void eventsWhoseIdsAFailoverReusedAreFoundAndDelivered(@TempDir Path folder) throws Exception {
        LocalStack stack = servers.stack();
        String topic = "reused.event.order";
        try (RepairPipeline own = new RepairPipeline(stack, "reused", Layout.OWN_TABLE, Map.of());
                Topics topics = new Topics(stack.bootstrapServers())) {
            own.execute("ALTER TABLE outbox DROP id, ADD id bigserial PRIMARY KEY");
            own.execute(WRITE.formatted("shared", 100));
            // Without this, the copy's sequence would skip the values that were logged in advance.
            own.execute("SELECT setval('outbox_id_seq', 100)");
            BaseBackup.take(servers.server(), folder.resolve("copy"));
            own.execute(WRITE.formatted("abandoned", 200));
            own.awaitConfirmed(own.shards.get(0));
            own.stop(own.shards.get(0));
            try (TestServer promoted = promote(folder.resolve("copy"))) {
                PostgresAddress address = new PostgresAddress("localhost", promoted.port(), "reused", "postgres", "");
                new OutboxTable(address).execute(WRITE.formatted("new", 500));
                own.deploy(
                        own.shards.get(0),
                        Map.of(
                                "database.port",
                                Integer.toString(promoted.port()),
                                "recovery.rows.kept",
                                "true",
                                "recovery.writers.lock",
                                "true"));
                stack.connect().resume("reused");
                Outboxctl watch = Outboxctl.spawn(
                        TestStacks.environment(stack, address.jdbcUrl()),
                        "slot",
                        "recover",
                        "--watch",
                        "--interval=500ms",
                        "--connector=reused");
                try {
                    watch.awaitLine(" WAITING .*ID_REUSED.*101-300", TestStacks.SOON);
                } finally {
                    watch.kill();
                }

                assertThat(run(address, 3, "find 150")).contains("ID_REUSED");
                assertThat(run(address, 3, "verify --grace=0s"))
                        .containsPattern("lost +500")
                        .contains("101-300");
                assertThat(run(address, 0, "slot recover --yes --accept-loss"))
                        .contains("ID_REUSED", "101-300", "HISTORY_DIVERGED")
                        .doesNotContainPattern("unknown +0");

                assertThat(topics.records(topic).stream().skip(300).map(record -> new String(record.value(), UTF_8)))
                        .containsExactlyElementsOf(IntStream.rangeClosed(1, 500)
                                .mapToObj("\"new %d\""::formatted)
                                .toList());
                run(address, 0, "verify");
                stack.connect().delete("reused");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"replay, 0, 40", "skip, 4, 20"})
    void reusedIdsWithoutATimeOrComparableContentAreNeverClean(
            String choice, int exitCode, int records, @TempDir Path folder) throws Exception {
        LocalStack stack = servers.stack();
        String name = "unproven_" + choice;
        try (RepairPipeline own = new RepairPipeline(stack, name, Layout.OWN_TABLE, Map.of());
                Topics topics = new Topics(stack.bootstrapServers())) {
            own.execute("ALTER TABLE outbox DROP id, ADD id bigserial PRIMARY KEY");
            BaseBackup.take(servers.server(), folder.resolve("copy"));
            own.execute(WRITE.formatted("abandoned", 20));
            own.awaitConfirmed(own.shards.get(0));
            own.stop(own.shards.get(0));
            try (TestServer promoted = promote(folder.resolve("copy"))) {
                PostgresAddress address = new PostgresAddress("localhost", promoted.port(), name, "postgres", "");
                new OutboxTable(address).execute(WRITE.formatted("new", 20));
                // With a mask, as with Avro, the tools cannot compare the content.
                own.deploy(
                        own.shards.get(0),
                        Map.of(
                                "database.port",
                                Integer.toString(promoted.port()),
                                "recovery.writers.lock",
                                "true",
                                "column.mask.with.3.chars",
                                "public.outbox.event_type"));

                assertThat(run(address, 4, "verify --grace=0s")).contains("ID_UNPROVEN");
                assertThat(run(address, 4, "find 15")).contains("ID_UNPROVEN");
                assertThat(run(address, 1, "slot recover --yes --accept-loss")).contains("ID_UNPROVEN");
                run(address, exitCode, "slot recover --yes --accept-loss --removed-records=" + choice);

                assertThat(topics.records(name + ".event.order")).hasSize(records);
                assertThat(run(address, 4, "verify --at-least-once")).contains("ID_UNPROVEN");
                stack.connect().delete(name);
            }
        }
    }

    /** On a copy that lags, new events get the transaction ids that the offset has passed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passedTransactionsCountOnlyUpToATimelinesFork(boolean lagging, @TempDir Path folder) throws Exception {
        LocalStack stack = servers.stack();
        String name = "fork_" + lagging;
        String write =
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (gen_random_uuid(), 'order', 'same', '{}')";
        try (RepairPipeline own = new RepairPipeline(stack, name, Layout.SHIPPED, Map.of());
                Topics topics = new Topics(stack.bootstrapServers())) {
            if (lagging) {
                BaseBackup.take(servers.server(), folder.resolve("copy"));
            }
            for (int n = 0; n < 10; n++) {
                own.execute(write);
            }
            ExpiredRecords.awaitPassed(stack, own.address, name, "true");
            own.stop(own.shards.get(0));
            ExpiredRecords.purge(stack, name + ".event.order");
            if (!lagging) {
                BaseBackup.take(servers.server(), folder.resolve("copy"));
            }
            try (TestServer promoted = promote(folder.resolve("copy"))) {
                PostgresAddress address = new PostgresAddress("localhost", promoted.port(), name, "postgres", "");
                for (int n = 0; n < 30; n++) {
                    new OutboxTable(address).execute(write);
                }
                own.deploy(own.shards.get(0), Map.of("database.port", Integer.toString(promoted.port())));

                String output = run(address, 0, "slot recover --yes");

                assertThat(output.contains("PASSED 10")).isEqualTo(!lagging);
                assertThat(ConnectCalls.offsets(stack.connect(), name)
                                .orElseThrow()
                                .contains("outbox_abandoned_from"))
                        .isEqualTo(lagging);
                assertThat(topics.records(name + ".event.order")).hasSize(30);
                stack.connect().delete(name);
            }
        }
    }

    private static TestServer promote(Path copy) throws Exception {
        BaseBackup.makeStandby(copy, "");
        TestServer server = TestServer.start(PostgresVersion.PG18, copy, StackWithoutCommitTimes.SETTINGS, Map.of());
        server.run("SELECT pg_promote()");
        return server;
    }

    private static String run(PostgresAddress database, int exitCode, String line) throws Exception {
        return Outboxctl.startWith(
                        TestStacks.environment(servers.stack(), database.jdbcUrl()),
                        (line + " --connector=" + database.database()).split(" "))
                .expect(exitCode, TestStacks.SOON)
                .everything();
    }
}
