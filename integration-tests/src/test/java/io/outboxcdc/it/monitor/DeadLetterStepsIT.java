package io.outboxcdc.it.monitor;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.outboxcdc.it.fixture.BillingPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** For each reason of a dead letter, the command that the page's Copy button yields resolves the letter when a shell runs it. */
@Tag("full")
@RequiresProgram("chromium")
@TestMethodOrder(MethodOrderer.MethodName.class)
class DeadLetterStepsIT extends BillingPipeline {

    private static final String TOKEN = "token-of-a-test-4711";
    private static final String LETTERS = "billing.dead-letter";

    private static Playwright playwright;
    private static SlotMonitor monitor;
    private static Page page;

    /**
     * A row whose {@code column} has the {@code wrong} SQL value, and what an operator enters to correct it.
     *
     * @param routed whether this pipeline's router rejects the row. Otherwise the test writes the letter for an unpublished row
     */
    private record Case(String column, String wrong, String entered, boolean routed) {

        static Case of(DeadLetterReason reason) {
            return switch (reason) {
                case ID_MISSING -> new Case("id", "NULL", UUID.randomUUID().toString(), true);
                case TYPE_MISSING -> new Case("aggregate_type", "NULL", "invoice", true);
                case TYPE_NOT_MATCHED -> new Case("aggregate_type", "'invoice!'", "invoice", true);
                case TOPIC_ILLEGAL -> new Case("aggregate_type", "'in voice'", "invoice", true);
                case TOPIC_COLLIDES -> new Case("aggregate_type", "'credit.note'", "invoice", true);
                case TOO_MANY_TOPICS -> new Case("aggregate_type", "'third'", "invoice", true);
                case TYPE_NOT_ALLOWED, TOPIC_RESERVED -> new Case("aggregate_type", "'other'", "invoice", false);
                case KEY_MISSING -> new Case("aggregate_id", "' '", "O'Brien & $HOME; \"Sons\"", true);
                case PAYLOAD_MISSING -> new Case("payload", "NULL", "{\"name\": \"it's <new>\"}", true);
                case NOT_EXPRESSIBLE -> new Case("payload", "'[1, \"x\"]'", "{\"list\": [1, 2]}", true);
                case RECORD_TOO_LARGE ->
                    new Case("payload", "jsonb_build_object('text', repeat('x', 30000))", "{\"at\": \"s3\"}", true);
                case HEADERS_NOT_OBJECT -> new Case("headers", "'[1]'", "{\"tenant\": \"a b\"}", true);
                case HEADERS_NOT_JSON, HEADERS_UNSUPPORTED -> new Case("headers", "'{\"a b\": \"1\"}'", "{}", false);
                case PARTITION_INVALID -> new Case("shard", "-1", "0", false);
                case CLOUDEVENT_INVALID -> new Case("event_type", "NULL", "Issued", true);
                // The fault is not in the row, and the operator has fixed it.
                case COLUMN_UNDECODABLE, TRANSFORM_FAILED, CONVERSION_FAILED, SCHEMA_REJECTED, UNEXPECTED_ERROR ->
                    new Case("headers", "NULL", "", false);
                case MESSAGE_INVALID, MESSAGE_NOT_TRANSACTIONAL -> new Case("", "", "", false);
            };
        }
    }

    @BeforeAll
    static void start() throws Exception {
        outbox.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, ADD shard int, REPLICA IDENTITY FULL");
        outbox.execute("ALTER TABLE outbox ALTER id DROP NOT NULL");
        kafka().createTopic("billing.event.credit_note", Map.of());
        Map<String, String> settings =
                new HashMap<>(pipeline.stack().connect().config("billing").orElseThrow());
        Map.of(
                        "route.topic.regex", "(?<routedByValue>[^!]*)",
                        "route.topic.max.count", "1",
                        "max.record.bytes", "20000",
                        "table.expand.json.payload", "true",
                        "cloudevents.headers", "true",
                        "cloudevents.source", "billing")
                .forEach((option, value) -> settings.put("transforms.outbox." + option, value));
        stop("billing", "billing_outbox");
        pipeline.stack().connect().put("billing", settings);
        pipeline.stack().connect().resume("billing");
        topics.await(TOPIC, insert("first", "headers", "NULL", true), SOON);

        monitor = InspectionPageIT.monitor(TOKEN, 0);
        PlaywrightAssertions.setDefaultAssertionTimeout(30_000);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        Browser browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions().setExecutablePath(Path.of("/usr/bin/chromium")));
        page = browser.newPage();
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.navigate(monitor.url() + "#token=" + TOKEN);
    }

    @AfterAll
    static void stopMonitor() {
        playwright.close();
        monitor.close();
    }

    @ParameterizedTest
    @EnumSource
    void theCopiedStepResolvesTheLetter(DeadLetterReason reason) throws Exception {
        Case row = Case.of(reason);
        UUID id = write(reason, row);

        follow(item("#letters", reason), row.entered);

        if (!row.column.isEmpty()) {
            topics.await(TOPIC, reason == DeadLetterReason.ID_MISSING ? UUID.fromString(row.entered) : id, SOON);
        }
        run(0, "deadletters list --connector billing");
    }

    @Test
    void heldEventsCountAsUndeliveredAndTheirStepEndsTheCard() throws Exception {
        write(DeadLetterReason.HEADERS_NOT_OBJECT, Case.of(DeadLetterReason.HEADERS_NOT_OBJECT), "held");
        UUID follower = insert("held", "headers", "NULL", true);
        Locator held = item("#holds", DeadLetterReason.HEADERS_NOT_OBJECT);
        assertThat(page.locator("#overview td[data-title=Undelivered]")).hasText("2");
        assertThat(page.locator("#alerts")).containsText("OutboxDeadLetters");

        follow(held, "{}");

        topics.await(TOPIC, follower, SOON);
        assertThat(page.locator("#alerts")).not().containsText("OutboxDeadLetters");
        assertThat(page.locator("#verdict")).hasText("Healthy");
    }

    private static Locator item(String list, DeadLetterReason reason) {
        Locator item = page.locator(list + " li", new Page.LocatorOptions().setHasText(reason.name()));
        await().atMost(SOON)
                .pollInSameThread()
                .ignoreException(TimeoutError.class)
                .until(() -> {
                    pipeline.stack().connect().status("billing").orElseThrow().throwIfFailed();
                    page.reload();
                    item.waitFor(new Locator.WaitForOptions().setTimeout(3000));
                    return true;
                });
        return item;
    }

    /** Fills in what the step asks for, copies its command, and lets a shell split that. Only the confirmation is added. */
    private static void follow(Locator item, String entered) throws Exception {
        assertThat(item.locator("input").count())
                .as("fields of %s", item.innerText())
                .isEqualTo(entered.isEmpty() ? 0 : 1);
        if (!entered.isEmpty()) {
            assertThat(item.locator(".command").first()).isHidden();
            item.locator("input").fill(entered);
        }
        page.evaluate("navigator.clipboard.writeText('')");
        item.locator(".command button").first().click();
        page.waitForCondition(
                () -> !page.evaluate("navigator.clipboard.readText()").equals(""));
        String script =
                "outboxctl() { printf '%s\\0' \"$@\" --yes; }; " + page.evaluate("navigator.clipboard.readText()");
        Process shell =
                new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        String words = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(words).isZero();
        Outboxctl.startWith(environment(), words.split("\0")).expect(0, SOON);
    }

    private static UUID write(DeadLetterReason reason, Case row) throws Exception {
        return write(reason, row, reason.name());
    }

    private static UUID write(DeadLetterReason reason, Case row, String key) throws Exception {
        if (row.routed) {
            return insert(key, row.column, row.wrong, true);
        }
        boolean message = row.column.isEmpty();
        UUID id = message ? UUID.randomUUID() : insert(key, row.column, row.wrong, false);
        try (KafkaProducer<String, String> producer = kafka().producer(Map.of())) {
            ProducerRecord<String, String> letter = new ProducerRecord<>(LETTERS, key, "{}");
            Map.of(
                            "id",
                            id.toString(),
                            "outbox.error.reason",
                            reason.name(),
                            "outbox.error.column",
                            row.column,
                            "outbox.source.table",
                            message ? "" : "public.outbox")
                    .forEach((name, value) -> letter.headers().add(name, value.getBytes(UTF_8)));
            producer.send(letter).get();
        }
        return id;
    }

    private static UUID insert(String key, String column, String value, boolean published) throws Exception {
        UUID id = UUID.randomUUID();
        Map<String, String> row = new HashMap<>(Map.of(
                "id", "'" + id + "'",
                "aggregate_type", "'invoice'",
                "aggregate_id", "'" + key + "'",
                "event_type", "'Issued'",
                "payload", "'{\"n\": 1}'"));
        row.put(column, value);
        String insert = "INSERT INTO outbox (%s) VALUES (%s)"
                .formatted(String.join(", ", row.keySet()), String.join(", ", row.values()));
        outbox.execute(published ? insert : """
                BEGIN;
                SET LOCAL session_replication_role = replica;
                ALTER PUBLICATION billing_outbox SET (publish = 'update');
                %s;
                ALTER PUBLICATION billing_outbox SET (publish = 'insert');
                COMMIT""".formatted(insert));
        return id;
    }
}
