package io.outboxcdc.it.relay;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.demo.run.CommitClock;
import io.outboxcdc.demo.run.DemoSchema;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.demo.run.OrderWriters;
import io.outboxcdc.demo.run.OutagePolicy;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the guide for switching between the connector and the relay under load. Each event must be published once
 * and in order.
 */
@Tag("full")
class RelayHandOverIT {

    private static final String PAGE = "how-to/run-the-polling-relay.md";
    private static final Duration LATER = Duration.ofMinutes(5);
    private static final int RATE = 200;
    private static final String MAY_DELETE = "SELECT has_table_privilege('outbox_relay', 'outbox', 'DELETE')";

    @TempDir
    private Path folder;

    private SharedPipeline pipeline;

    @SuppressWarnings("NullAway.Init") // in the test
    RelayHandOverIT() {}

    @Test
    void fromTheConnectorToTheRelayAndBackNothingIsLostRepeatedOrOutOfOrder() throws Exception {
        List<String> blocks = DocumentedSql.of(PAGE, "Switch between polling and CDC");
        String cutToRelay = blocks.get(0);
        String position = blocks.get(1);
        String isConfirmed = blocks.get(2);
        String dropSlot = blocks.get(3);
        String publication = blocks.get(4);
        String cutToConnector = blocks.get(5);
        String isDrained = blocks.get(6);
        Ledger ledger = new Ledger();
        try (SharedPipeline started = SharedPipeline.start()) {
            pipeline = started;
            try (DemoSchema schema = DemoSchema.create(pipeline.stack().postgres());
                    EventReader reader = EventReader.start(
                            pipeline.stack().bootstrapServers(),
                            event -> event.id().ifPresent(ledger::seen));
                    OrderWriters writers = OrderWriters.start(
                            pipeline.stack().postgres(),
                            ledger,
                            new CommitClock(),
                            Long.MAX_VALUE,
                            RATE,
                            OutagePolicy.FATAL)) {
                awaitSome(ledger);
                scripts("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql");
                RelayStack.letRelayLogIn(pipeline.stack().postgres());
                awaitSome(ledger);

                cut(cutToRelay);
                String end = text(position);
                await().atMost(LATER)
                        .until(() -> text(isConfirmed.replace(":'position'", "'" + end + "'"))
                                .equals("t"));
                ConnectClient connect = pipeline.stack().connect();
                connect.stop(OutboxPipeline.CONNECTOR);
                connect.deleteOffsets(OutboxPipeline.CONNECTOR);
                connect.delete(OutboxPipeline.CONNECTOR);
                await().atMost(LATER)
                        .until(() -> new OutboxTable(pipeline.stack().postgres()).slotIsFree());
                execute(dropSlot);
                assertThat(text("SELECT count(kafka_cluster) FROM outbox_shard"))
                        .isEqualTo("4");
                try (RelayProcess relay = RelayProcess.start(
                        folder,
                        "relay",
                        TestStacks.jdbcUrl(pipeline.stack().postgres()),
                        pipeline.stack().bootstrapServers(),
                        Map.of())) {
                    relay.awaitReady();
                    await().atMost(LATER).until(() -> relay.metric("outbox_relay_published_total") > 500);
                    awaitSome(ledger);

                    execute(publication);
                    scripts("40_slot.sql");
                    cut(cutToConnector);
                    await().atMost(LATER).until(() -> text(isDrained).equals("t"));
                    relay.stop();
                }
                assertThat(text(MAY_DELETE)).isEqualTo("t");
                Outboxctl.startWith(
                                Map.of("JDBC_URL", pipeline.stack().postgres().jdbcUrl()), "schema", "apply")
                        .expect(0, LATER);
                assertThat(text(MAY_DELETE)).isEqualTo("f");
                long before = ledger.outstanding();
                pipeline.deployConnector();

                assertThat(before).as("events that waited for the connector").isPositive();
                awaitSome(ledger);
                writers.close();
                assertThat(writers.await(LATER)).as("no writer has failed").isTrue();
                await().atMost(LATER).until(() -> ledger.outstanding() == 0);
                assertThat(reader.awaitCaughtUp(LATER)).isTrue();
            }
        }
        Verdict verdict = ledger.verdict();
        assertThat(verdict).isEqualTo(new Verdict(verdict.committed(), 0, 0, 0, 0, 0));
    }

    private static void awaitSome(Ledger ledger) {
        long committed = ledger.verdict().committed();
        await().atMost(LATER).until(() -> ledger.verdict().committed() > committed + RATE);
    }

    private void scripts(String... names) throws IOException, SQLException {
        Path scripts = Files.createTempDirectory(folder, "sql");
        for (String name : names) {
            Files.copy(TestHome.path().resolve("sql").resolve(name), scripts.resolve(name));
        }
        SqlScripts sql = SqlScripts.inFolder(scripts);
        try (Connection connection = pipeline.stack().postgres().connect()) {
            (List.of(names).contains("65_polling.sql") ? sql.with("outbox.polling", "on") : sql).applyTo(connection);
        }
    }

    /** Again when a writer was in the way for too long, as the page says. */
    private void cut(String statements) {
        await().atMost(LATER)
                .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("lock timeout"))
                .until(() -> {
                    execute(statements);
                    return true;
                });
    }

    private void execute(String sql) throws SQLException {
        new OutboxTable(pipeline.stack().postgres()).execute(sql);
    }

    private String text(String query) throws SQLException {
        return new OutboxTable(pipeline.stack().postgres()).text(query);
    }
}
