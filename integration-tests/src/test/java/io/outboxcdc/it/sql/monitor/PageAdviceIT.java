package io.outboxcdc.it.sql.monitor;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** The page's headline, next step and figures in a real browser, for the faults that need no Kafka. */
@Tag("full")
@RequiresProgram("chromium")
class PageAdviceIT extends EachPostgresVersion {

    private static final String TOKEN = "token-of-a-test-4711";

    private static Playwright playwright;
    private static Browser browser;

    @AutoClose
    private final MockConnect connect = new MockConnect();

    @TempDir
    private Path folder;

    PageAdviceIT() throws IOException {}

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

    @BeforeEach
    void install() throws SQLException {
        database.apply();
    }

    @Test
    void aSlotOfAnotherDatabaseLeadsToTheUrl() throws Exception {
        try (SlotMonitor monitor = monitor(database.url("postgres").replace("/" + database.name(), "/postgres"));
                Page page = open(monitor)) {
            assertBlamesTheUrl(page, database.name());
        }
    }

    @Test
    void aConnectorOfAnotherServerLeadsToTheUrl() throws Exception {
        database.run("SELECT pg_drop_replication_slot('outbox')");
        deploy("RUNNING");
        connect.validateHost(List.of("2020-01-01T00:00:00Z primary " + database.name()), List.of());

        try (SlotMonitor monitor = monitorWithConnect();
                Page page = open(monitor)) {
            assertBlamesTheUrl(page, "2020-01-01");
        }
    }

    private static void assertBlamesTheUrl(Page page, String evidence) {
        assertThat(page.locator("#alerts .names").first()).containsText("OutboxSlotMissing");
        assertThat(page.locator("#verdict").innerText()).contains("database").doesNotContain("does not exist");
        assertThat(page.locator("#alerts .step").first().innerText()).contains("--jdbc-url");
        assertThat(page.locator("#alerts").innerText()).contains(evidence).doesNotContain("has stopped", "safe");
        assertThat(page.locator("main").textContent()).doesNotContain("slot recover");
    }

    @Test
    void theCopiedRecoveryNamesItsSlot() throws Exception {
        database.run("SELECT pg_drop_replication_slot('outbox')");

        try (SlotMonitor monitor = monitor(database.url("postgres"));
                Page page = open(monitor)) {
            page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
            page.locator("#alerts .step button").first().click();

            page.waitForCondition(
                    () -> !page.evaluate("navigator.clipboard.readText()").equals(""));
            assertThat(page.evaluate("navigator.clipboard.readText()")).isEqualTo("outboxctl slot recover outbox");
        }
    }

    @Test
    void aPausedConnectorsEventsAreCountedAndItsStateKeepsItsWords() throws Exception {
        deploy("PAUSED");

        try (SlotMonitor monitor = monitorWithConnect("sample.interval=1s");
                Page page = open(monitor)) {
            assertThat(page.locator("#overview td[data-title=Undelivered]")).hasText("0");
            database.run("SET outbox.allow_publication_drop = on", "DROP PUBLICATION outbox");
            assertThat(page.locator("#wal .state").first()).hasText("PUBLICATION_BROKEN");

            for (int width : List.of(320, 700, 1200)) {
                page.setViewportSize(width, 800);
                assertThat(page.evaluate("""
                        [...document.querySelectorAll(".state")].flatMap(state => [...state.childNodes]).filter(word => {
                          const range = new Range();
                          range.selectNode(word);
                          return /^[A-Z_]+$/.test(word.textContent) && range.getClientRects().length > 1;
                        }).map(word => word.textContent)""")).isEqualTo(List.of());
            }
            try (Connection writer = database.connect();
                    Statement insert = writer.createStatement()) {
                insert.execute("INSERT INTO outbox (aggregate_type, aggregate_id, payload)"
                        + " SELECT 'order', n, '1' FROM generate_series(1, 40) n");
            }
            assertThat(page.locator("#overview td[data-title=Undelivered]")).hasText("about 40");
        }
    }

    @Test
    void aDiskAlertShowsTheTimeLeft() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            incident.createSlot();
            incident.primary.run(
                    "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20)) FROM generate_series(1, 70)");
            incident.repeat(
                    () -> incident.primary.one("SELECT pg_logical_emit_message(true, 'load', repeat('x', 30000))"));
            incident.watch("database.main.wal.volume=100MB");
            incident.awaitAlert("OutboxDiskFullInMinutes", "ALTER SYSTEM");

            try (Page page = open(incident.monitor)) {
                assertThat(page.locator("#wal td.bad[data-title='Time left']")).isVisible();
                assertThat(page.locator("#alerts .names").first()).containsText("OutboxDiskFullInMinutes");
            }
        }
    }

    @Test
    void theLookupStaysOnTheFrontPageBesideASecondSlot() throws Exception {
        try (SlotMonitor monitor = monitorWithSecondSlot("http.token=" + TOKEN);
                Page page = open(monitor)) {
            assertThat(page.locator("#wal tbody tr")).hasCount(2);
            assertThat(page.getByLabel("Event id")).isVisible();

            Request lookup =
                    page.waitForRequest("**/api/pipeline/event*", () -> page.navigate(monitor.url() + "#event=4711"));
            assertThat(lookup.url()).contains("outbox", "id=4711");
            assertThat(page.locator("#event")).containsText("http.token");
        }
    }

    @Test
    void amongSeveralPipelinesTheLookupAsksWhichToSearch() throws Exception {
        List<String> options = List.of(
                "http.token=" + TOKEN,
                "database.main.slots=outbox,billing",
                "database.main.slot.billing.table=public.invoices");

        try (SlotMonitor monitor = TestMonitors.start(folder, Map.of("JDBC_URL", database.url("postgres")), options);
                Page page = open(monitor)) {
            page.getByLabel("Pipeline to search").selectOption("main/billing");
            page.getByLabel("Event id").fill("4711");
            page.evaluate("load()");

            Request lookup = page.waitForRequest(
                    "**/api/pipeline/event*", () -> page.getByLabel("Event id").press("Enter"));
            assertThat(lookup.url()).contains("billing", "id=4711");
        }
    }

    @Test
    void unlockingLeadsToTheLookup() throws Exception {
        try (SlotMonitor monitor = monitor(database.url("postgres"), "http.token=" + TOKEN);
                Page page = open(monitor)) {
            page.getByLabel("Event id").fill("4711");
            page.getByLabel("Event id").press("Enter");
            page.getByLabel("Token").fill(TOKEN);
            page.getByLabel("Token").press("Enter");

            assertThat(page.getByLabel("Token")).isHidden();
            assertThat(page.getByLabel("Event id")).isFocused();
        }
    }

    @Test
    void aLookupEndsInTimeAndItsResultSaysWhenItWasRead() throws Exception {
        try (SlotMonitor monitor = monitor(database.url("postgres"), "http.token=" + TOKEN);
                Page page = browser.newPage()) {
            page.clock().install();
            page.route("**/api/pipeline/event*id=slow", _ -> {});
            page.route(
                    "**/api/pipeline/event*id=found", route -> route.fulfill(new Route.FulfillOptions().setBody("""
                    {"status": "delivered", "explanation": "", "rows": [], "records": [], "groups": [], "notes": []}""")));

            page.navigate(monitor.url() + "#event=slow");
            assertThat(page.locator("#event")).hasText("Searching");
            page.clock().fastForward(30_000);
            assertThat(page.locator("#event")).containsText("has not answered");

            page.navigate(monitor.url() + "#event=found");
            assertThat(page.locator("#event"))
                    .containsText(Pattern.compile("delivered.*Looked up .*\\d:\\d\\d:\\d\\d"));
        }
    }

    @Test
    void aSelectedWordDoesNotFreezeTheSlotTable() throws Exception {
        try (SlotMonitor monitor = monitor(database.url("postgres"), "sample.interval=1s");
                Page page = open(monitor)) {
            assertThat(page.locator("#wal .state").first()).hasText("INACTIVE");
            page.locator("#wal tbody th")
                    .evaluate("name => getSelection().setBaseAndExtent(name.firstChild, 0, name.firstChild, 6)");

            database.run("SELECT pg_drop_replication_slot('outbox')");

            assertThat(page.locator("#wal .state").first()).hasText("MISSING");
            assertThat(page.evaluate("String(getSelection())")).isEqualTo("outbox");
        }
    }

    @Test
    void aClickOnCopySurvivesARefresh() throws Exception {
        database.run("SELECT pg_drop_replication_slot('outbox')");

        try (SlotMonitor monitor = monitor(database.url("postgres"));
                Page page = open(monitor)) {
            page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
            page.evaluate("navigator.clipboard.writeText('')");
            page.locator("#alerts .step button").first().hover();
            page.mouse().down();
            page.evaluate("load()");
            page.mouse().up();

            page.waitForCondition(
                    () -> !page.evaluate("navigator.clipboard.readText()").equals(""));
        }
    }

    @Test
    void theChartsFitAWindowThatWasResizedInAnotherView() throws Exception {
        try (SlotMonitor monitor = monitorWithSecondSlot("sample.interval=1s");
                Page page = open(monitor)) {
            page.locator("#overview a").click();
            assertThat(page.locator("article .wal canvas")).isVisible();
            page.locator("#all a").click();
            assertThat(page.locator("article")).isHidden();

            page.setViewportSize(700, 800);
            page.evaluate("load()");
            page.locator("#overview a").click();

            page.waitForCondition(
                    () -> (int) page.locator("article .wal .u-wrap").evaluate("chart => chart.clientWidth") > 200);
        }
    }

    @Test
    void theDiskHasOneSizeAndTheTermsAreExplained() throws Exception {
        try (SlotMonitor monitor = monitor(database.url("postgres"), "database.main.wal.volume=900MB");
                Page page = open(monitor)) {
            assertThat(page.locator("#wal .retained")).containsText("of the 900 MB disk");
            assertThat(page.locator("#jobs-title")).not().containsText("Not running");
            assertThat(page.locator("#terms dt"))
                    .containsText(new String[] {"Undelivered", "Holds", "Audited until", "Inconclusive"});
        }
    }

    @Test
    void aPipelineThatFailsForAnotherTeamsSlotNamesThatSlot() throws Exception {
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            incident.primary.run("SELECT pg_create_physical_replication_slot('their_slot', true)");
            incident.primary.run(
                    "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20)) FROM generate_series(1, 70)");
            incident.watch("database.main.wal.volume=100MB", "database.main.slots=outbox");

            try (Page page = open(incident.monitor)) {
                assertThat(page.locator("#overview .reason")).containsText("their_slot");
            }
        }
    }

    /** Until its own alert fires, the cause of a new fault has no incident. */
    @Test
    void theStepOfTheHeadlinePrecedesThatOfAnOlderAlert() throws Exception {
        deploy("PAUSED");

        try (SlotMonitor monitor = monitorWithConnect("alert.OutboxPreflight.for=0s");
                Page page = open(monitor)) {
            assertThat(page.locator("#alerts")).containsText("OutboxPreflight");
            assertThat(page.locator("#verdict")).containsText("Nothing reads replication slot outbox");
            assertThat(page.locator("#alerts .step").first()).containsText("Get the connector running");
        }
    }

    @Test
    void eventsAreNotCalledSafeAfterARecordedDeletion() throws Exception {
        database.run(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '1', '1')",
                "DELETE FROM outbox",
                "SELECT pg_drop_replication_slot('outbox')");

        try (SlotMonitor monitor = monitor(database.url("postgres"));
                Page page = open(monitor)) {
            assertThat(page.locator("#alerts .step code")).hasText("outboxctl slot recover outbox --accept-loss");
            assertThat(page.locator("#alerts").innerText())
                    .contains("were deleted", "may be missing")
                    .doesNotContain("safe");
        }
    }

    private SlotMonitor monitorWithSecondSlot(String option) throws Exception {
        database.run("SELECT pg_create_logical_replication_slot('second', 'pgoutput')");
        return TestMonitors.start(folder, Map.of("JDBC_URL", database.url("postgres")), List.of(option));
    }

    private void deploy(String state) {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of("database.hostname", "postgres", "database.dbname", database.name()));
        connect.put("outbox", settings, state, Map.of());
    }

    private SlotMonitor monitorWithConnect(String... options) throws Exception {
        List<String> lines = new ArrayList<>(List.of(options));
        lines.addAll(List.of(
                "connect.clusters=main",
                "connect.main.url=" + connect.url(),
                "database.main.slot.outbox.connector=main/outbox"));
        return monitor(database.url("postgres"), lines.toArray(String[]::new));
    }

    private SlotMonitor monitor(String url, String... options) throws Exception {
        List<String> lines = new ArrayList<>(List.of(options));
        lines.add("database.main.slots=outbox");
        return TestMonitors.start(folder, Map.of("JDBC_URL", url), lines);
    }

    private static Page open(SlotMonitor monitor) {
        Page page = browser.newPage();
        page.navigate(monitor.url().toString());
        return page;
    }
}
