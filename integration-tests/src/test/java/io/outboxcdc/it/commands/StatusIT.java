package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

/** The status command and the monitor's page give the same verdict for a live pipeline. */
@Tag("full")
@RequiresProgram("chromium")
class StatusIT {
    private static final Duration SOON = Duration.ofMinutes(2);

    @Test
    void healthyThenADeadLetterThenAPausedConnector(@TempDir Path folder) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout((double) SOON.toMillis());
        try (WatchedPipeline watched =
                        WatchedPipeline.start(folder, Map.of("alert.OutboxStalledDownstream.for", "1s"));
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions().setExecutablePath(Path.of("/usr/bin/chromium")))
                    .newPage();
            page.navigate(watched.monitor().url().toString());
            assertThat(status(watched, 0)).startsWith("HEALTHY").contains("events written per second");
            assertThat(page.locator(".stages .good")).hasCount(4);
            assertThat(page.locator(".stages .quiet")).containsText(new String[] {"Consumers", "not audited"});

            watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key("x"));
            assertThat(page.locator(".reasons")).containsText("1 TOPIC_ILLEGAL");
            assertThat(page.locator("#verdict")).containsText("Degraded");
            assertThat(new ObjectMapper()
                            .readTree(status(watched, 3, "--output", "json"))
                            .at("/figures/unresolved_dead_letters")
                            .asInt())
                    .isOne();

            watched.connect().pause(OutboxPipeline.CONNECTOR);
            try {
                watched.outbox().insert(OutboxRow.of("order").key("x"));
                assertThat(page.locator(".stages .bad")).containsText("Connector");
                assertThat(status(watched, 3)).startsWith("FAILING").contains("PAUSED");
                assertThat(page.locator("#alerts")).containsText("outboxctl resume");
                assertThat(page.locator("article canvas")).hasCount(3);
                assertThat(page.locator("article figcaption")).hasCount(3);
                assertThat(page.locator(".lag .u-value").last()).hasText(Pattern.compile("[0-9.]+ s"));
                page.screenshot(new Page.ScreenshotOptions()
                        .setPath(Path.of("target", "slot-monitor-paused.png"))
                        .setFullPage(true));
            } finally {
                watched.connect().resume(OutboxPipeline.CONNECTOR);
            }
        }
    }

    private static String status(WatchedPipeline watched, int exitCode, String... options) throws Exception {
        LocalStack stack = watched.pipeline().stack();
        return Outboxctl.startWith(
                        TestStacks.environment(stack),
                        Stream.concat(Stream.of("status"), Stream.of(options)).toArray(String[]::new))
                .expect(exitCode, SOON)
                .output();
    }
}
