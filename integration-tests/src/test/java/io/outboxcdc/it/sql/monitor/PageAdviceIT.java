package io.outboxcdc.it.sql.monitor;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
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

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** The page's headline, next step and figures in a real browser, for the faults that need no Kafka. */
@Tag("ci")
@RequiresProgram("chromium")
class PageAdviceIT extends EachPostgresVersion {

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
