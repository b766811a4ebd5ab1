package io.outboxcdc.it.monitor;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Clock;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.OutboxPipeline;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

/** The page in a real browser on a live pipeline. CI has a Chromium; whoever has none sees the tests skipped. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SlotMonitorPageIT {

    private static final int PHONE_WIDTH = 360;
    private static final double PATIENCE_MILLIS = 180_000;

    @TempDir
    static Path folder;

    private static WatchedPipeline watched;
    private static Playwright playwright;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        Path chromium = Stream.of("/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome")
                .map(Path::of)
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(Path.of("none"));
        if (!"true".equals(System.getenv("CI"))) {
            assumeThat(chromium).as("an installed Chromium").exists();
        }
        watched = WatchedPipeline.start(
                folder, Map.of("database.shop.wal.volume", "4GB", "alert.OutboxSlotInactive.for", "1s"));
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(chromium)
                        .setTimeout(PATIENCE_MILLIS)
                        .setArgs(List.of("--no-sandbox")));
    }

    @AfterAll
    static void stop() {
        if (playwright != null) {
            playwright.close();
        }
        if (watched != null) {
            watched.close();
        }
    }

    @Test
    @Tag("ci")
    void itShowsTheSlotItsCauseItsChartAndTheConnector() {
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);

            assertThat(page.locator("article .state")).hasText("OK");
            assertThat(page.locator("article .cause")).containsText("the connector is up to date");
            assertThat(page.locator("article dl")).containsText("WAL retained");
            assertThat(page.locator("article .wal canvas")).isVisible();
            assertThat(page.locator("#connectors")).containsText("main/outbox");
            assertThat(page.locator("#freshness")).containsText("Sampling");
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(Path.of("target", "slot-monitor.png"))
                    .setFullPage(true));
        }
    }

    @Test
    void itShowsDeadLettersTheSizeOfTheOutboxAndEachTask() throws Exception {
        watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key("x"));
        watched.execute("ANALYZE public.outbox");
        String rows = watched.one("SELECT reltuples::bigint FROM pg_class WHERE oid = 'public.outbox'::regclass");
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);

            assertThat(figure(page, "Dead letters per minute")).hasText(Pattern.compile("0\\.[1-9]"));
            assertThat(figure(page, "Outbox")).hasText(Pattern.compile("[1-9][0-9.]* kB, about " + rows + " rows?"));
            assertThat(page.locator("#connectors h3")).hasText("main/outbox");
            assertThat(page.locator("#connectors .title .state")).hasText("RUNNING");
            assertThat(page.locator("#connectors p")).hasText("Task 0 RUNNING");
        }
    }

    @Test
    void aCommandInAStepIsMarkedWholeOrNotAtAll() {
        Map<String, List<String>> commands = Map.of(
                "Fix it, then run outboxctl resume --connector eu.shop-1.",
                List.of("outboxctl resume --connector eu.shop-1"),
                "Run outboxctl stop --connector 'it'\\''s mine' --delete-offset, then outboxctl resume.",
                List.of("outboxctl stop --connector 'it'\\''s mine' --delete-offset", "outboxctl resume"),
                "Start outboxctl slot recover --watch again; outboxctl slot drop old_1 shows what it loses.",
                List.of("outboxctl slot recover --watch", "outboxctl slot drop old_1"),
                "Run outboxctl audit accept --before DATE first.",
                List.of());
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);

            commands.forEach((step, expected) -> assertThat(page.evaluate(
                            "text => [...advice(text, 'step')[0].querySelectorAll('code')].map(code => code.textContent)",
                            step))
                    .isEqualTo(expected));
        }
    }

    /** What the only slot's card says beside a name. */
    private static Locator figure(Page page, String name) {
        return page.locator("article dl div")
                .filter(new Locator.FilterOptions()
                        .setHas(page.getByText(name, new Page.GetByTextOptions().setExact(true))))
                .locator("dd");
    }

    @Test
    void itRefreshesByItself() {
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);
            assertThat(page.locator("article .state")).hasText("OK");

            watched.connect().stop(OutboxPipeline.CONNECTOR);
            try {
                assertThat(page.locator("article .state")).hasText("INACTIVE");
                assertThat(page.locator("article .cause")).containsText("STOPPED");
                assertThat(page.locator("article .next")).containsText("Get the connector running");
                assertThat(page.locator("article .next code")).hasText("outboxctl resume");
                whatSomebodyIsAtStaysOverARefresh(page);
            } finally {
                watched.connect().resume(OutboxPipeline.CONNECTOR);
            }
            assertThat(page.locator("article .state")).hasText("OK");
        }
    }

    /** Runs last, because the monitor remembers this growth, and forecasts a full disk whenever the connector stops again. */
    @Test
    @Order(Integer.MAX_VALUE)
    void itSaysWhenTheDiskWillBeFullWhileThereIsTime() {
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);
            watched.execute("ALTER SYSTEM SET max_slot_wal_keep_size = -1");
            watched.execute("SELECT pg_reload_conf()");
            watched.connect().stop(OutboxPipeline.CONNECTOR);
            try {
                await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofSeconds(1))
                        .untilAsserted(() -> {
                            watched.outbox().writeElsewhere();
                            assertThat(page.locator("#alerts").textContent()).contains("OutboxDiskFullInMinutes");
                        });
                assertThat(page.locator("#alerts .names").first()).isHidden();
                assertThat(page.locator("#alerts .group", new Page.LocatorOptions().setHasText("OutboxDiskFull")))
                        .containsText("OutboxSlotInactive");
                assertThat(page.locator("#wal meter")).hasClass("bad");
                assertThat(page.locator("article dl")).containsText("the disk of the WAL is full in");
                assertThat(page.locator("#alerts")).containsText("ALTER SYSTEM SET max_slot_wal_keep_size");
                assertThat((double) watched.slot().path("retained_bytes").asLong())
                        .isLessThan(2e9);
            } finally {
                watched.execute("ALTER SYSTEM RESET max_slot_wal_keep_size");
                watched.execute("SELECT pg_reload_conf()");
                watched.connect().resume(OutboxPipeline.CONNECTOR);
            }
            assertThat(page.locator("article .state")).hasText("OK");
        }
    }

    /** By keyboard to the link of an alert, and by the mouse over the command that it gives. */
    private static void whatSomebodyIsAtStaysOverARefresh(Page page) {
        // One that lasts as long as the connector is stopped.
        Locator alert = page.locator("#alerts .group", new Page.LocatorOptions().setHasText("OutboxSlotInactive"));
        alert.locator("summary").click();
        alert.locator("a").first().focus();
        awaitRefresh(page);
        assertThat(alert.locator("a:focus")).hasCount(1);

        alert.locator("details").evaluate("words => getSelection().selectAllChildren(words)");
        awaitRefresh(page);
        assertThat((String) page.evaluate("getSelection().toString()")).contains("The slot is inactive");
        page.evaluate("getSelection().removeAllRanges()");
    }

    /** The next answer but one: what the first one brings is shown by then. */
    private static void awaitRefresh(Page page) {
        for (int i = 0; i < 2; i++) {
            page.waitForResponse("**/api/detail?*", () -> {});
        }
    }

    @Test
    void thePageNeedsNoOtherHostAndLogsNothingToTheConsole() {
        try (BrowserContext context = browser.newContext()) {
            Page page = context.newPage();
            List<String> requests = new ArrayList<>();
            List<String> complaints = new ArrayList<>();
            page.onRequest(request -> requests.add(request.url()));
            page.onConsoleMessage(message -> complaints.add(message.text()));
            page.onPageError(complaints::add);
            page.navigate(watched.monitor().url().toString());
            assertThat(page.locator("article .wal canvas")).isVisible();
            page.getByLabel("Event id").fill("1");
            page.getByLabel("Event id").press("Enter");
            assertThat(page.locator("#event")).containsText("http.token");
            awaitRefresh(page);

            assertThat(requests)
                    .filteredOn(url -> !url.startsWith("data:"))
                    .allMatch(url -> url.startsWith(watched.monitor().url().toString()));
            assertThat(complaints).isEmpty();
        }
    }

    @Test
    void itFitsAPhoneInBothColourSchemes() {
        for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
            try (BrowserContext context = browser.newContext(new Browser.NewContextOptions()
                    .setViewportSize(PHONE_WIDTH, 740)
                    .setColorScheme(scheme))) {
                Page page = open(context);
                assertThat(page.locator("article .wal canvas")).isVisible();

                assertThat((int) page.evaluate("document.documentElement.scrollWidth"))
                        .isLessThanOrEqualTo(PHONE_WIDTH);
                String ground = (String) page.evaluate("getComputedStyle(document.body).backgroundColor");
                assertThat(ground).isEqualTo(scheme == ColorScheme.DARK ? "rgb(18, 21, 27)" : "rgb(246, 247, 249)");
                page.screenshot(new Page.ScreenshotOptions()
                        .setPath(Path.of("target", "slot-monitor-" + scheme + ".png"))
                        .setFullPage(true));
            }
        }
    }

    @Test
    void everythingCanBeReachedByTheKeyboard() {
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);
            assertThat(page.locator("article .wal canvas")).isVisible();
            List<String> reached = new ArrayList<>();
            page.getByLabel("Event id").focus();
            for (int i = 0; i < 3; i++) {
                page.keyboard().press("Tab");
                reached.add((String) page.evaluate("document.activeElement.tagName"));
            }

            assertThat(reached).startsWith("BUTTON").doesNotContain("BODY");
            page.getByLabel("Charts show").press("Tab");
            assertThat(page.locator("article")).isFocused();
        }
    }

    /** The page's refresh must not reset the range. */
    @Test
    void theRangeOfTheChartsIsChosenByTheKeyboardAndStays() {
        try (BrowserContext context = browser.newContext()) {
            Page page = open(context);
            Locator range = page.getByLabel("Charts show");
            range.focus();
            page.waitForResponse("**/api/detail/24h?*", () -> page.keyboard().press("ArrowDown"));
            page.waitForResponse("**/api/detail/24h?*", () -> {});
            assertThat(range).hasValue("/24h");

            page.waitForResponse("**/api/detail/24h?*", page::reload);

            assertThat(range).hasValue("/24h");
            assertThat(page.locator("article .wal canvas")).isVisible();
        }
    }

    @Test
    void itTurnsStaleByItsOwnTimerWhenTheMonitorHangs() {
        try (BrowserContext context = browser.newContext()) {
            context.clock().install(new Clock.InstallOptions().setTime(System.currentTimeMillis() + 45_000));
            Page page = open(context);
            assertThat(page.locator("#freshness")).containsText("Sampling");
            assertThat(page.locator("#verdict")).not().containsText("Unknown");

            page.waitForRequest("**/api/detail*", () -> page.route("**/api/detail*", unanswered -> {}));
            context.clock().fastForward(31_000);

            assertThat(page.locator("#verdict")).containsText("Unknown");
            assertThat(page.locator("#age")).containsText(Pattern.compile("[3-9]\\d s|min"));
        }
    }

    @Test
    void aLinkCarriesAnyTokenAndASelectedCommandFreezesNothing() {
        try (BrowserContext context = browser.newContext()) {
            Page page = context.newPage();
            page.navigate(watched.monitor().url() + "#token=a&b=c+d%2Fe&range=24h");
            assertThat(page.locator("#freshness")).containsText("Sampling");

            assertThat(page.evaluate("sessionStorage.getItem('token') + ' ' + location.hash"))
                    .isEqualTo("a&b=c+d/e #range=24h");
            assertThat(page.evaluate("""
                    () => {
                      const cards = document.body.appendChild(element("div"));
                      const show = age => replaceChildren(cards, advice(age + ": run outboxctl slot recover outbox, now.", "step"));
                      show("old");
                      getSelection().selectAllChildren(cards.querySelector("code"));
                      show("new");
                      return [cards.textContent.slice(0, 3), String(getSelection())];
                    }""")).isEqualTo(List.of("new", "outboxctl slot recover outbox"));
        }
    }

    @Test
    void theManualOpensWithoutItsSlashAndLeadsBack() {
        try (BrowserContext context = browser.newContext()) {
            Page page = context.newPage();
            page.navigate(watched.monitor().url() + "docs");
            page.locator("main a[href^='how-to/']").first().click();
            page.locator("nav a").first().click();

            assertThat(page.locator("#freshness")).containsText("Sampling");
        }
    }

    private static Page open(BrowserContext context) {
        Page page = context.newPage();
        page.setDefaultTimeout(PATIENCE_MILLIS);
        page.navigate(watched.monitor().url().toString());
        return page;
    }
}
