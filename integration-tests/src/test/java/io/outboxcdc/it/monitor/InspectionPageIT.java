package io.outboxcdc.it.monitor;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.it.fixture.BillingPipeline;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The monitor's overview, lists and lookups in a browser. It saves screenshots in {@code target}. */
@Tag("full")
@RequiresProgram("chromium")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InspectionPageIT extends BillingPipeline {
    private static final String TOKEN = "token+of/a-test=4711";
    private static final String MARKUP = "<img src=x onerror=alert(1)>'";
    private static final int PHONE_WIDTH = 360;

    private static Playwright playwright;
    private static Browser browser;

    @BeforeAll
    static void startBrowser() {
        PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions().setExecutablePath(Path.of("/usr/bin/chromium")));
    }

    @AfterAll
    static void stopBrowser() {
        playwright.close();
    }

    @Test
    @Order(1)
    void aPipelinesViewShowsWhatIsStuckAndFollowsAnEvent() throws Exception {
        try (SlotMonitor monitor = monitor(
                        TOKEN,
                        0,
                        "database.billing.audit.interval=1s",
                        "connect.main.consumer.groups=mail,ledger,shipping");
                Page page = open(monitor, "#token=" + TOKEN)) {
            await().atMost(SOON).pollInterval(Duration.ofMillis(300)).until(() -> {
                invoice("flowing");
                return page.locator(".stages .good").allInnerTexts().toString().contains("Audit")
                        && page.locator("article canvas").count() == 3;
            });
            assertThat(page.locator("#verdict")).hasText("Healthy");
            Assertions.assertThat(page.url()).doesNotContain("token");
            Assertions.assertThat(page.locator(".stages p")
                            .evaluateAll("all => all.filter(text => text.scrollHeight > text.clientHeight).length"))
                    .as("stage texts that are cut off")
                    .isEqualTo(0);
            screenshot(page, "healthy");

            List<UUID> ids = hold("INV-1042");
            assertThat(page.locator("#holds li")).containsText(ids.get(2).toString());
            page.locator("#letters input").fill("{}");
            assertThat(page.locator("#letters code"))
                    .hasText("outboxctl deadletters redrive --connector billing " + ids.get(0) + " --set 'headers={}'");
            assertThat(page.locator("#overview td[data-title=Holds]")).hasText("1");
            assertThat(page.locator("#alerts")).containsText("OutboxDeadLetters");
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(Path.of("target", "page-held.png"))
                    .setFullPage(true)
                    .setClip(0, 0, 1200, 1120));

            page.getByLabel("Event id").fill(consumed().toString());
            page.keyboard().press("Enter");
            assertThat(page.locator("#event p")).containsText(new String[] {
                "delivered",
                "invoice consumed",
                TOPIC + ", partition",
                "ledger has not reached",
                "mail has passed",
                "shipping has parked"
            });
            page.locator("#letters a").click();
            assertThat(page.locator("#event")).containsText("Dead letter (");
            Assertions.assertThat(page.content()).doesNotContain("top-secret");

            outbox.execute(
                    "INSERT INTO outbox_audit_event (pipeline, event_id, state) VALUES ('billing_outbox', 'gone', 'duplicated')");
            page.reload();
            assertThat(page.locator("#findings li")).containsText("duplicated");
            outbox.execute("DELETE FROM outbox_audit_event WHERE event_id = 'gone'");
        }
    }

    @Test
    @Order(2)
    void fromFiftyPipelinesToOneEventOnAPhone() throws Exception {
        List<UUID> ids = hold(MARKUP);
        flood(50_000);
        try (SlotMonitor monitor = monitor(TOKEN, 49);
                Page page = open(monitor, "")) {
            List<String> reads = new ArrayList<>();
            page.onRequest(request -> reads.add(request.url()));
            page.setViewportSize(PHONE_WIDTH, 740);
            assertThat(page.locator("#overview tbody tr")).hasCount(20);
            page.locator("#overview-pager .following").click();
            assertThat(page.locator("#overview-pager")).containsText("Page 2");
            page.locator("#overview-pager .previous").click();
            assertThat(page.locator("#overview td[data-title='Dead letters']").first())
                    .hasText("50,002");
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "page-overview-phone.png")));
            Assertions.assertThat(reads).noneMatch(url -> url.contains("api/pipeline/"));

            page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("billing/billing_outbox"))
                    .click();
            assertThat(page.locator("#holds")).containsText("http.token");
            Assertions.assertThat(page.content()).doesNotContain(ids.get(1).toString());
            page.getByLabel("Token").fill(TOKEN);
            reads.clear();
            page.keyboard().press("Enter");
            assertThat(page.locator("#holds strong").last()).hasText("invoice " + MARKUP);
            assertThat(page.locator("#letters li")).hasCount(20);
            Assertions.assertThat(reads)
                    .filteredOn(url -> url.contains("api/pipeline/"))
                    .hasSizeLessThanOrEqualTo(3);

            assertThat(page.locator("#letters li").last()).containsText("17" + MARKUP);
            assertThat(page.locator("#letters label").last()).containsText("aggregate_type");
            page.locator("#letters .following").click();
            assertThat(page.locator("#letters li p").first()).hasText("18" + MARKUP);
            page.locator("#holds").getByText(ids.get(1).toString()).click();
            assertThat(page.locator("#event .state")).hasText("held");
            assertThat(page.locator("#event")).containsText(MARKUP);
            assertThat(page.locator("img")).hasCount(0);
            Assertions.assertThat((int) page.evaluate("document.documentElement.scrollWidth"))
                    .isLessThanOrEqualTo(PHONE_WIDTH);
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "page-event-phone.png")));
        }
    }

    @Test
    @Order(3)
    void aMissingSlotIsOneCauseWithOneCommandAndNeedsNoToken() throws Exception {
        try (SlotMonitor monitor = monitor(
                        "",
                        0,
                        "alert.OutboxDeadLetters.enabled=off",
                        "alert.OutboxDeadLettersMany.enabled=off",
                        "alert.OutboxInboxParked.enabled=off");
                Page page = open(monitor, "")) {
            assertThat(page.locator("article .state")).hasText("OK");
            dropSlot("billing", "billing_outbox");
            pipeline.stack().connect().resume("billing");

            assertThat(page.locator("#alerts .names a"))
                    .containsText(new String[] {"OutboxSlotMissing", "OutboxTaskFailed"});
            assertThat(page.locator("#connectors .title .state")).hasText("FAILED");
            assertThat(page.locator("#holds")).containsText("set http.token");
            screenshot(page, "failing");
            Assertions.assertThat(page.locator("body").innerText())
                    .containsOnlyOnce("outboxctl slot recover")
                    .doesNotContain("INV-1042");
        }
    }

    /** Writes to the topic directly, because 50,000 holds would take long. */
    private static void flood(int letters) {
        try (KafkaProducer<String, String> producer = kafka().producer(Map.of())) {
            for (int number = 0; number < letters; number++) {
                ProducerRecord<String, String> letter = new ProducerRecord<>("billing.dead-letter", "top-secret");
                Map.of(
                                "id",
                                MARKUP + number,
                                "outbox.error.reason",
                                "TOPIC_COLLIDES",
                                "outbox.error.message",
                                number + MARKUP)
                        .forEach((name, value) -> letter.headers().add(name, value.getBytes(StandardCharsets.UTF_8)));
                var _ = producer.send(letter);
            }
        }
    }

    /** With the generated configuration, and this many more pipelines, whose slots are missing. */
    static SlotMonitor monitor(String token, int others, String... settings) throws Exception {
        Map<String, String> file =
                SecuredPipeline.properties(Files.readString(folder.resolve("slot-monitor.properties")));
        file.putAll(SecuredPipeline.properties(String.join("\n", settings)));
        file.putAll(Map.of(
                "http.port",
                "0",
                "sample.interval",
                "1s",
                "state.file",
                folder.resolve(UUID.randomUUID() + ".state").toString()));
        for (int number = 1; number <= others; number++) {
            file.merge("database.billing.slots", ",service" + number, String::concat);
        }
        PostgresAddress database = pipeline.stack().postgres();
        Map<String, String> environment = new HashMap<>(environment());
        Map.of(
                        "DB_HOST",
                        database.host(),
                        "DB_PORT",
                        "" + database.port(),
                        "DB_NAME",
                        database.database(),
                        "MONITOR_PASSWORD",
                        pipeline.stack().cdcPassword(),
                        "MONITOR_TOKEN",
                        token)
                .forEach((name, value) -> environment.put("OUTBOX_BILLING_" + name, value));
        return SlotMonitor.start(
                ConfigurationReader.read(ConfigurationFile.of("test", file, environment), AlertRule.names()));
    }

    private static Page open(SlotMonitor monitor, String fragment) {
        Page page = browser.newPage(
                new Browser.NewPageOptions().setViewportSize(1200, 900).setLocale("en-GB"));
        page.navigate(monitor.url() + fragment);
        return page;
    }

    private static void screenshot(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(Path.of("target", "page-" + name + ".png"))
                .setFullPage(true));
    }
}
