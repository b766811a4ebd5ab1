package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.fixture.VerifyRun.CLEAN;
import static io.outboxcdc.it.fixture.VerifyRun.NOT_CLEAN;
import static io.outboxcdc.it.fixture.VerifyRun.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The tools that go by slots, where there is none because the relay publishes. */
@Tag("full")
class RelayToolsIT extends OnRelayStack {

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws IOException, SQLException {
        outbox.execute("ALTER ROLE " + VerifyRun.MONITOR + " PASSWORD '" + VerifyRun.PASSWORD + "'");
    }

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    @Test
    void rowsThatNoRelayHasPublishedAreOnTheWayAndThenArriveInOrder() throws Exception {
        publish("waiting");
        UUID waiting = outbox.insert(OutboxRow.of("waiting"));

        VerifyRun before = verify("waiting", "--grace", "1s");

        before.result().expect(UNDECIDED);
        assertThat(before.ids("on_the_way")).containsExactly(waiting.toString());
        assertThat(before.result().output()).contains("The relay has not published");
        stack.relay("later", Map.of());
        VerifyRun after = verify("waiting", "--grace", "180s");
        after.result().expect(CLEAN);
        assertThat(after.json().path("order_by").asText()).isEqualTo("seq");
        assertThat(after.json().path("counts").path("order_not_judged").asLong())
                .isZero();
    }

    @Test
    void aRowThatIsMarkedAndNotInKafkaIsLostAlthoughOthersWait() throws Exception {
        publish("marked");
        UUID marked = outbox.insert(OutboxRow.of("marked"));
        outbox.execute("UPDATE outbox SET published_at = now() WHERE id = '" + marked + "'");
        UUID waiting = outbox.insert(OutboxRow.of("marked"));

        VerifyRun run = verify("marked", "--grace", "1s");

        run.result().expect(NOT_CLEAN);
        assertThat(run.ids("lost")).containsExactly(marked.toString());
        assertThat(run.ids("on_the_way")).containsExactly(waiting.toString());
    }

    /** A run before the commit cannot see the row, so the next window must include it. */
    @Test
    void aRowThatWasBegunBeforeAWindowAndMarkedWithinItBelongsToIt() throws Exception {
        publish("long");
        UUID lost = outbox.insert(OutboxRow.of("long"));
        outbox.execute("UPDATE outbox SET created_at = now() - interval '2 hours', published_at = now() WHERE id = '"
                + lost + "'");

        assertThat(verify("long", "--since", "1h").ids("lost")).containsExactly(lost.toString());
    }

    /** They must not advise scripts that refuse such an outbox. */
    @Test
    void maintenanceAndALocalPipelineDetectThatTheRelayPublishes() throws Exception {
        String url = jdbcUrl();

        assertThat(refusal("maintain", "--jdbc-url", url))
                .contains("the polling relay publishes the outbox in ", "it needs no maintenance")
                .doesNotContain("15_event_rules.sql");
        for (String command : List.of("demo", "up")) {
            assertThat(refusal(command, "--jdbc-url", url))
                    .contains(
                            "The polling relay publishes public.outbox in ",
                            "run-the-polling-relay.md#switch-between-polling-and-cdc")
                    .doesNotContain("30_publication.sql");
        }
    }

    @Test
    void theDemoShowsTheRelayAtWork() throws Exception {
        stack.relay("demo", Map.of());

        Outboxctl demo = Outboxctl.start(
                "demo",
                "--events",
                "50",
                "--exit",
                "--jdbc-url",
                jdbcUrl(),
                "--bootstrap-servers",
                stack.parts().bootstrapServers());
        demo.expect(0, Duration.ofMinutes(5));
        assertThat(demo.lastLine()).startsWith("50 events: 0 lost, 0 duplicated, 0 out of order;");
    }

    private static String refusal(String... arguments) throws Exception {
        return Outboxctl.start(arguments).expect(1, Duration.ofMinutes(5)).errors();
    }

    private static String jdbcUrl() {
        PostgresAddress database = stack.parts().postgres();
        return TestStacks.jdbcUrl(database) + "?user=" + database.user() + "&password=" + database.password();
    }

    /** Only a running relay reports its own lag. */
    @Test
    void theMonitorReportsWaitingEventsWhenNoRelayRuns() throws Exception {
        publish("late");
        outbox.insert(OutboxRow.of("late"));
        outbox.insert(OutboxRow.of("late").key("other"));
        outbox.execute("UPDATE outbox SET created_at = now() - interval '10 minutes' WHERE published_at IS NULL");
        HttpClient client = HttpClient.newHttpClient();
        try (SlotMonitor monitor = monitor()) {
            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(get(client, monitor, "api/detail").body())
                                    .contains("OutboxRelayLate", "OutboxRelayVeryLate")
                                    .contains("2 events are pending, the oldest for 10 min")
                                    .contains("no relay is running. Start a polling relay"));

            stack.relay("back", Map.of());

            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(get(client, monitor, "metrics").body())
                                    .contains("outbox_slot_relay_backlog_known{database=\"shop\"} 1")
                                    .contains("outbox_slot_relay_waiting_events{database=\"shop\"} 0")
                                    .contains("outbox_slot_relay_oldest_event_seconds{database=\"shop\"} 0")
                                    .contains("outbox_slot_relay_instances{database=\"shop\"} 1"));
        }
    }

    @Test
    void theMonitorIsReadyAndRaisesNoAlertForADatabaseWithoutSlots() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        try (SlotMonitor monitor = monitor()) {
            await().atMost(SOON)
                    .until(() -> get(client, monitor, "health/ready").statusCode() == 200);

            assertThat(get(client, monitor, "api/status").body())
                    .startsWith("{\"slots\":[],\"connectors\":[],\"verdict\":")
                    .endsWith("\"conditions\":[]}");
            assertThat(get(client, monitor, "metrics").body())
                    .contains("outbox_slot_database_up{database=\"shop\"} 1")
                    .doesNotContain("outbox_slot_state");
        }
    }

    @Test
    void rowSecurityIsNamedByRelayDoctorAndMonitorAndPublishingResumesAfterTheFix() throws Exception {
        RelayProcess relay = stack.relay("hidden", Map.of()).awaitReady();
        HttpClient client = HttpClient.newHttpClient();
        outbox.execute(
                "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY; CREATE POLICY writers ON outbox TO outbox_writer USING (true)");
        try (SlotMonitor monitor = monitor();
                Topics topics = new Topics(stack.parts().bootstrapServers())) {
            UUID hidden = outbox.insert(OutboxRow.of("hidden"));

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(relay.get("health/ready").body()).contains("TABLE_ROW_SECURITY");
                assertThat(relay.metric("outbox_relay_lag_seconds")).isPositive();
                assertThat(get(client, monitor, "api/detail").body()).contains("row-level security");
            });
            Outboxctl doctor = Outboxctl.start(
                    "doctor", "--jdbc-url", jdbcUrl(), "--connect-url", "http://127.0.0.1:" + ReservedPorts.next());
            doctor.awaitExit(SOON);
            assertThat(doctor.everything()).contains("TABLE_ROW_SECURITY", "outbox_relay");

            outbox.execute("CREATE POLICY outbox_relay ON outbox TO outbox_relay USING (true)");
            topics.await("outbox.event.hidden", hidden, SOON);

            outbox.execute("DROP POLICY outbox_relay ON outbox");
            await().atMost(SOON).until(() -> relay.get("health/ready").body().contains("TABLE_ROW_SECURITY"));
        } finally {
            outbox.execute("ALTER TABLE outbox DISABLE ROW LEVEL SECURITY");
        }
    }

    private SlotMonitor monitor() throws Exception {
        return TestMonitors.start(
                folder,
                Map.of(),
                List.of(
                        "sample.interval=200ms",
                        "databases=shop",
                        "database.shop.jdbc.url="
                                + TestStacks.jdbcUrl(stack.parts().postgres()),
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.slots=none",
                        "alert.OutboxRelayLate.for=1s",
                        "alert.OutboxRelayVeryLate.for=1s"));
    }

    private static HttpResponse<String> get(HttpClient client, SlotMonitor monitor, String path) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(monitor.url() + path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** One event by a relay that ends then, so that there is a topic. */
    private static void publish(String type) throws Exception {
        outbox.insert(OutboxRow.of(type));
        stack.relay("first-" + type, Map.of());
        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
        stack.stopRelays();
    }

    private VerifyRun verify(String type, String... more) throws Exception {
        String[] arguments = new String[more.length + 2];
        arguments[0] = "--aggregate-type";
        arguments[1] = type;
        System.arraycopy(more, 0, arguments, 2, more.length);
        return VerifyRun.of(stack.parts(), folder, arguments);
    }
}
