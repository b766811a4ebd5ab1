package io.outboxcdc.it.sql.inbox;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The inbox commands and the monitor, on messages that a consumer has parked. */
@Tag("ci")
class InboxCommandsIT extends EachPostgresVersion {

    private final List<String> handled = new ArrayList<>();
    private final PGSimpleDataSource source = new PGSimpleDataSource();
    private boolean broken = true;

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        source.setUrl(database.url("postgres"));
    }

    @Test
    void messagesThatAreStillRetriedAreMentioned() throws SQLException {
        receive(Inbox.of("billing"), "a1");
        database.run("UPDATE inbox_message SET state = 'waiting', next_attempt_at = now()");

        assertThat(inbox(0, "list --output=json")).contains("\"retrying\":1");
        inbox(3, "list --include-retrying");
    }

    @Test
    @Tag("smoke")
    void retryAndDiscardReleaseTheLaterMessagesOfOneConsumer() throws Exception {
        InboxReceiver billing = receive(Inbox.of("billing"), "a'1", "a2", "b1", "b2");
        receive(Inbox.of("mail"), "b1");
        broken = false;

        assertThat(inbox(3, "list --output=json a'1"))
                .contains("\"blocks\":1", "IllegalStateException")
                .doesNotContain("secret");
        assertThat(inbox(3, "list --errors")).contains("secret");
        inbox(2, "discard --yes");
        inbox(2, "discard --all");
        inbox(0, "discard --all --dry-run");
        inbox(0, "discard --yes a2");
        inbox(0, "discard --yes --consumer=billing b1");
        inbox(0, "retry --yes --consumer=billing --all");
        await().until(() -> !billing.retryDue() && handled.size() >= 3);
        receive(Inbox.of("billing"), "b1");

        assertThat(handled).containsExactlyInAnyOrder("a'1", "a2", "b2").containsSubsequence("a'1", "a2");
        inbox(0, "list --consumer=billing");
        inbox(3, "list --consumer=mail");
    }

    @Test
    @Tag("smoke")
    void listShowsCausesAndFramesAndHidesTheirMessages() throws SQLException {
        receive(Inbox.of("billing"), "a1", "b1");
        // As older clients stored it.
        database.run(
                "UPDATE inbox_message SET last_error = E'a.Old: secret\\n  Detail: secret' WHERE message_id = 'b1'");

        for (String command : List.of("list", "list a1 b1", "list --output=json")) {
            assertThat(inbox(3, command))
                    .containsSubsequence(
                            "IllegalStateException", "InboxCommandsIT.java", "Caused by: java.io.IOException", "a.Old")
                    .doesNotContain("secret");
        }
        assertThat(inbox(3, "list --limit=1")).contains("1 more").doesNotContain("InboxReceiver.receive");
        assertThat(inbox(3, "list a1")).contains("InboxReceiver.receive");
        assertThat(inbox(3, "list --errors"))
                .contains("IOException: secret", "InboxReceiver.receive", "Detail: secret");
    }

    @Test
    void theMonitorAlertsOnAnyInboxUntilItsMessagesAreReleased(@TempDir Path folder) throws Exception {
        TableName table = TableName.parse("\"Mail In\"");
        try (Connection connection = source.getConnection()) {
            SqlScripts.bundled().named(PipelineNames.STANDARD.withInbox(table)).applyTo(connection);
        }
        receive(Inbox.of("mail", table), "a1");

        try (SlotMonitor monitor = startMonitor(folder)) {
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> TestMonitors.page(monitor.url(), "api/detail").contains("OutboxInboxParked"));
            assertThat(TestMonitors.page(monitor.url(), "metrics"))
                    .contains("outbox_slot_inbox_parked_messages{database=\"test\"} 1");
            assertThat(TestMonitors.json(monitor.url(), "api/detail").findValuesAsText("step"))
                    .contains("Run outboxctl inbox list --table '\"public\".\"Mail In\"'.");
            assertThat(inbox(2, "list")).contains(table.sql());

            inbox(0, "retry --all --yes --table=public.\"Mail In\"");

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !TestMonitors.page(monitor.url(), "api/detail").contains("OutboxInboxParked"));
        }
    }

    @Test
    void theMonitorReportsAMessageThatHasWaitedTooLong(@TempDir Path folder) throws Exception {
        receive(Inbox.of("mail"), "a1", "a2");
        database.run("UPDATE inbox_message SET state = 'waiting', stored_at = now() - interval '10 minutes'");

        try (SlotMonitor monitor = startMonitor(folder)) {
            Callable<String> detail = () -> TestMonitors.page(monitor.url(), "api/detail");
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> TestMonitors.page(monitor.url(), "metrics").contains("inbox_wait_seconds{"));
            assertThat(detail.call()).doesNotContain("OutboxInboxOverdue", "DEGRADED");

            database.run("UPDATE inbox_message SET stored_at = now() - interval '3 days'");
            await().atMost(Duration.ofSeconds(30)).until(detail, page -> page.contains("OutboxInboxOverdue"));
            assertThat(detail.call()).contains("DEGRADED", "outboxctl inbox list --include-retrying");
            assertThat(inbox(3, "list --include-retrying")).contains("a1");

            inbox(0, "discard --include-retrying a1 --yes");
            InboxReceiver.of(source, Inbox.of("mail"), RetryPolicy.forever(), (connection, message) -> {})
                    .retryDue();
            await().atMost(Duration.ofSeconds(30)).until(detail, page -> !page.contains("OutboxInboxOverdue"));
        }
    }

    private SlotMonitor startMonitor(Path folder) throws Exception {
        Path file = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "sample.interval=200ms",
                        "http.port=0",
                        "state.file=" + folder.resolve("state.json"),
                        "alert.resolve.after=1s",
                        "databases=test",
                        "database.test.slots=none",
                        "database.test.jdbc.url="
                                + database.url("outbox_monitor").replaceFirst("\\?.*", "")));
        return TestMonitors.start(file, Map.of());
    }

    /** The first character of an id is the message's key. */
    private InboxReceiver receive(Inbox inbox, String... ids) throws SQLException {
        InboxReceiver receiver =
                InboxReceiver.of(source, inbox, RetryPolicy.forever().parkAfter(1), (connection, message) -> {
                    if (broken) {
                        throw new IllegalStateException(
                                "secret", new IOException("secret\n\tat a.secret(B.java:1)\nCaused by: a.secret"));
                    }
                    handled.add(message.id());
                });
        for (String id : ids) {
            ConsumerRecord<byte[], byte[]> record =
                    new ConsumerRecord<>("orders", 0, 0, id.substring(0, 1).getBytes(UTF_8), new byte[0]);
            record.headers().add("id", id.getBytes(UTF_8));
            receiver.receive(record);
        }
        return receiver;
    }

    private String inbox(int exitCode, String line) {
        return Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), ("inbox " + line).split(" (?![A-Z])"))
                .expect(exitCode)
                .text();
    }
}
