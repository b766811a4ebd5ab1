package io.outboxcdc.it.monitor;

import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WatchedPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An outbox on a server that has other slots too, as a DBA and an operator see it. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MixedServerIT {

    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    static Path folder;

    private static WatchedPipeline watched;
    private static MixedSlots slots;

    @BeforeAll
    static void start() throws Exception {
        watched = WatchedPipeline.startOwn(
                folder,
                Map.of(
                        "database.shop.slots",
                        "outbox,*",
                        "sample.interval",
                        "1s",
                        "http.token",
                        TOKEN,
                        "connect.main.consumer.groups",
                        "billing,mail",
                        "alert.resolve.after",
                        "20s",
                        "alert.OutboxSlotInactive.for",
                        "20s",
                        "alert.OutboxConsumerStalled.for",
                        "0s"));
        watched.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '512MB'");
        watched.execute("SELECT pg_reload_conf()");
        slots = new MixedSlots(watched.pipeline().stack(), folder);
    }

    @AfterAll
    static void stop() throws Exception {
        try (WatchedPipeline pipeline = watched;
                MixedSlots others = slots) {
            assertThat(pipeline.told()).doesNotContain("firing OutboxSlotMissing", "firing OutboxPublicationBroken");
        }
    }

    @Test
    @Order(1)
    void oneCommandShowsEverySlotAndFlagsOnlyTheAbandonedOne() throws Exception {
        String table = TestMonitors.once(folder, 3, "--jdbc-url", slots.monitorUrl());

        Files.writeString(Path.of("target", "slot-monitor-once.txt"), table);
        assertThat(table.replaceAll(" +", " "))
                .contains(
                        "old_etl logical INACTIVE", "debezium logical OK", "reports logical OK", "standby physical OK");
        for (String command : List.of("status", "doctor", "list")) {
            assertThat(run(command).expect(0).text()).contains("[SLOT_UNUSED] slot old_etl", "MB of WAL");
        }
    }

    @Test
    @Order(2)
    @RequiresProgram("chromium")
    void thePageLeadsWithTheWal() throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout((double) SOON.toMillis());
        try (Playwright playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions().setExecutablePath(Path.of("/usr/bin/chromium")))
                    .newPage();
            page.setViewportSize(1180, 700);
            page.navigate(watched.monitor().url().toString());
            await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> {
                watched.outbox().insert(OutboxRow.of("order"));
                slots.database("crm").execute("INSERT INTO customers DEFAULT VALUES");
                slots.database("reports")
                        .execute("SELECT pg_logical_emit_message(true, 'batch', repeat('x', 2 << 20))");
                return watched.outbox().number("SELECT min(safe_wal_size) >> 20 FROM pg_replication_slots") < 330;
            });
            assertThat(page.locator("#wal tbody meter")).hasCount(5);
            assertThat(page.locator("#wal tbody tr").first())
                    .containsText(Pattern.compile("old_etl.*INACTIVE.* of the 512 MB limit\\d+ (s|min)"));
            assertThat(page.locator("#alerts .group")).hasCount(1);
            screenshot(page, "overview");
            Files.writeString(Path.of("target", "slot-monitor-webhook.txt"), watched.everythingTold());

            page.locator("#wal a").first().click();
            assertThat(page.locator("article .wal canvas")).isVisible();
            page.setViewportSize(360, 740);
            screenshot(page, "phone");
            assertThat(page.locator("#alerts").boundingBox().y)
                    .isLessThan(page.locator("#wal").boundingBox().y);

            page.navigate(watched.monitor().url().toString());
            slots.database("crm").execute("SELECT pg_drop_replication_slot('old_etl')");
            assertThat(page.locator("#verdict")).containsText("Recovering");

            page.navigate(watched.monitor().url() + "#pipeline=shop/outbox&event=1&token=mistyped");
            assertThat(page.locator("#token-wrong")).isVisible();
        }
    }

    @Test
    @Order(3)
    void onlyAGroupForWhichEventsWaitIsStalled() throws Exception {
        TestKafka kafka = TestKafka.of(watched.pipeline().stack());
        kafka.createTopics(List.of(new NewTopic("invoices", 1, (short) 1), new NewTopic("letters", 1, (short) 1)));
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            for (String topic : List.of("letters", "invoices", "invoices", "invoices", "invoices")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "event")).get();
                producer.commitTransaction();
            }
        }
        kafka.sendAndAbort("aborted", new ProducerRecord<>("letters", "event"));
        watched.commitFirst("mail", "letters");
        watched.commitFirst("billing", "invoices");

        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> watched.told().contains("firing OutboxConsumerStalled"));

        assertThat(watched.everythingTold())
                .contains("group billing has 3 events")
                .doesNotContain("group mail");
        assertThat(watched.text(watched.monitor().url() + "metrics"))
                .containsPattern("consumer_lag_records.*mail.* 0.0");
    }

    @Test
    @Order(4)
    void theSlotOfADeletedConnectorIsNamedEvenWithoutConnect() {
        run("stop --delete-offset --delete-connector --yes").expect(0);
        await().atMost(SOON).until(() -> watched.state().equals("INACTIVE"));

        for (String command : List.of("status", "doctor", "list")) {
            assertThat(run(command).text()).contains("outboxctl slot drop outbox", "of WAL");
        }
        watched.pipeline().stack().connectProcess().kill();
        assertThat(run("list").expect(1).text()).contains("[SLOT_UNUSED] slot outbox");
        assertThat(run("doctor").expect(3).text()).contains("[SLOT_UNUSED] slot outbox");
    }

    private static CommandResult run(String command) {
        return Outboxctl.run(TestStacks.environment(watched.pipeline().stack()), command.split(" "));
    }

    private static void screenshot(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(Path.of("target", "slot-monitor-" + name + ".png"))
                .setFullPage(true));
    }
}
