package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What holds with the three settings of the relay's page. */
@Tag("full")
class RelayDefaultsIT extends OnRelayStack {

    private static final int WRITERS = 8;
    private static final int TRANSACTIONS = 50;

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    @Test
    void writersThatInsertBeforeTheyLockTheAggregateArriveInCommitOrder() throws Exception {
        outbox.execute("CREATE TABLE cart AS SELECT '{}'::uuid[] AS events");
        stack.relay("unlocked", Map.of());
        topics.await("outbox.event.ready", outbox.insert(OutboxRow.of("ready")), SOON);

        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            Callable<Integer> writer = RelayDefaultsIT::writeAsAnOrmDoes;
            for (Future<Integer> each : writers.invokeAll(Collections.nCopies(WRITERS, writer))) {
                assertThat(each.get()).isEqualTo(TRANSACTIONS);
            }
        } finally {
            writers.shutdownNow();
        }

        awaitPublished();
        List<String> committed = List.of(
                outbox.text("SELECT array_to_string(events, ' ') FROM cart").split(" "));
        await().atMost(SOON).until(() -> topics.idsOf("outbox.event.cart").size() >= committed.size());
        assertThat(topics.idsOf("outbox.event.cart")).map(UUID::toString).isEqualTo(committed);
    }

    @Test
    void laterEventsWaitForTheRedriveOfADeadLetter() throws Exception {
        UUID first = outbox.insert(OutboxRow.of("large").key("a"));
        UUID second = outbox.insert(OutboxRow.of("large").key("a").payload("\"" + "x".repeat(9_000) + "\""));
        UUID third = outbox.insert(OutboxRow.of("large").key("a"));
        stack.relay("limited", Map.of("router.max.record.bytes", "5000"));
        topics.await("outbox.dead-letter", second, SOON);
        topics.await("outbox.event.other", outbox.insert(OutboxRow.of("other").key("a")), SOON);
        stack.stopRelays();

        stack.relay("raised", Map.of());
        Outboxctl.startWith(
                        Map.of(
                                "JDBC_URL",
                                stack.parts().postgres().jdbcUrl(),
                                "KAFKA_BOOTSTRAP_SERVERS",
                                stack.parts().bootstrapServers()),
                        "deadletters",
                        "redrive",
                        "--yes",
                        second.toString())
                .expect(0, SOON);

        topics.await("outbox.event.large", second, SOON);
        topics.await("outbox.event.large", third, SOON);
        assertThat(topics.idsOf("outbox.event.large")).containsExactly(first, second, third);
    }

    @Test
    void twoServicesOnOneClusterDoNotFenceEachOther() throws Exception {
        PostgresAddress server = stack.parts().postgres();
        outbox.execute("CREATE DATABASE billing");
        String url = TestStacks.jdbcUrl(server).replace("/" + server.database(), "/billing");
        try (Connection billing = DriverManager.getConnection(url, server.user(), server.password());
                Statement statement = billing.createStatement()) {
            SqlScripts.bundled()
                    .only(RelayStack.SCRIPTS.toArray(String[]::new))
                    .with("outbox.polling", "on")
                    .with("outbox.shared_roles", "on")
                    .applyTo(billing);
            RelayProcess shop = stack.relay("shop", RelayProcess.COUNTING).awaitReady();
            topics.await("outbox.event.shop", outbox.insert(OutboxRow.of("shop")), SOON);

            stack.relay("billing", Map.of("jdbc.url", url));
            statement.execute("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('bill', '1', '{}')");
            await().atMost(SOON).until(() -> topics.names().contains("outbox.event.bill"));
            topics.await("outbox.event.shop", outbox.insert(OutboxRow.of("shop")), SOON);

            assertThat(shop.metric("outbox_relay_interruptions_total")).isZero();
            // The documented ACLs have this prefix.
            assertThat(transactionalIds()).allMatch(id -> id.startsWith("outbox-relay-"));
        }
    }

    @Test
    void aRecreatedPositionTopicIsRefusedUntilThePrintedStepIsTaken() throws Exception {
        stack.relay("before", Map.of());
        topics.await("outbox.event.recreated", outbox.insert(OutboxRow.of("recreated")), SOON);
        stack.stopRelays();
        try (Admin admin = TestKafka.of(stack.parts()).admin()) {
            admin.deleteTopics(List.of("outbox.relay")).all().get();
        }
        await().atMost(SOON).until(() -> !topics.names().contains("outbox.relay"));
        TestKafka.of(stack.parts()).createTopic("outbox.relay", Map.of());
        UUID waiting = outbox.insert(OutboxRow.of("recreated"));

        RelayProcess refused = stack.relay("refused", Map.of());
        await().atMost(SOON).until(() -> !refused.isAlive() || unpublished() == 0);
        assertThat(topics.idsOf("outbox.event.recreated")).doesNotContain(waiting);

        outbox.execute(refused.awaitOutput(RelayClusterIT.STEP).group());
        stack.relay("after", Map.of());
        topics.await("outbox.event.recreated", waiting, SOON);
    }

    /** The row's array records the commit order. */
    private static int writeAsAnOrmDoes() throws SQLException {
        int committed = 0;
        try (Connection connection = outbox.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            for (; committed < TRANSACTIONS; committed++) {
                UUID id = UUID.randomUUID();
                statement.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES ('" + id
                        + "', 'cart', '1', '{}')");
                statement.execute("UPDATE cart SET events = events || '" + id + "'::uuid");
                connection.commit();
            }
        }
        return committed;
    }

    private static List<String> transactionalIds() throws Exception {
        try (Admin admin = TestKafka.of(stack.parts()).admin()) {
            return admin.listTransactions().all().get().stream()
                    .map(TransactionListing::transactionalId)
                    .toList();
        }
    }

    private static void awaitPublished() {
        await().atMost(SOON).until(() -> unpublished() == 0);
    }

    private static long unpublished() throws SQLException {
        return stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL");
    }
}
