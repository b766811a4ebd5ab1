package io.outboxcdc.it.monitor;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.demo.run.CommitClock;
import io.outboxcdc.demo.run.DemoSchema;
import io.outboxcdc.demo.run.OrderWriters;
import io.outboxcdc.demo.run.OutagePolicy;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The demo's writer, the consumer and {@code tail} on an existing pipeline, as Compose runs them. They survive
 * restarts and count no event twice.
 */
@Tag("full")
class RunningPipelineIT {

    private static final String WAITING_COMMITS =
            " FROM pg_stat_activity WHERE usename = 'visitor' AND wait_event = 'SyncRep'";

    @TempDir
    static Path folder;

    /** With its monitor, which starts a task again that had begun to read a database as that went away. */
    @AutoClose
    private static WatchedPipeline watched;

    private static OutboxPipeline pipeline;
    private static String kafka;

    /** Of the outbox, as a role that has no more rights than the how-to names. */
    private static PostgresAddress database;

    /** Another database, without an inbox. */
    private static PostgresAddress effects;

    @BeforeAll
    static void start() throws Exception {
        watched = WatchedPipeline.start(folder, Map.of());
        pipeline = watched.pipeline();
        kafka = pipeline.stack().bootstrapServers();
        PostgresAddress postgres = pipeline.stack().postgres();
        OutboxTable outbox = new OutboxTable(postgres);
        outbox.execute("CREATE ROLE visitor LOGIN PASSWORD 'visitor'");
        outbox.execute("GRANT outbox_writer, inbox_owner TO visitor");
        outbox.execute("GRANT CREATE ON DATABASE postgres TO visitor");
        outbox.execute("CREATE DATABASE effects OWNER visitor");
        database = new PostgresAddress(postgres.host(), postgres.port(), "postgres", "visitor", "visitor");
        effects = new PostgresAddress(postgres.host(), postgres.port(), "effects", "visitor", "visitor");
    }

    /** Also when the test before has killed the database. */
    @BeforeEach
    void eventsArrive() throws SQLException {
        try (Topics topics = new Topics(pipeline.stack())) {
            UUID event = new OutboxTable(pipeline.stack().postgres()).insert(OutboxRow.of("ready"));
            topics.await("outbox.event.ready", event, SOON);
        }
    }

    @Test
    void writerConsumerAndTailWorkTogetherAndAKilledConsumerCountsNothingTwice() throws Exception {
        Outboxctl tail = Outboxctl.start("tail", "--bootstrap-servers", kafka, "--events", "60");
        Outboxctl consumer = consume();
        tail.awaitError("Reading ", SOON);

        writeOrders(60);
        consumer.awaitLine("events handled, .* C\\d", SOON);
        consumer.signal("KILL");
        writeOrders(60);
        Outboxctl successor = consume();

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(new OutboxTable(effects)
                                .number("SELECT sum(orders + moves) FROM outbox_demo_consumer.customer"))
                        .isEqualTo(new OutboxTable(pipeline.stack().postgres())
                                .number("SELECT count(*) FROM public.outbox WHERE aggregate_type = 'customer'")));
        tail.expect(0, SOON);
        assertThat(tail.output().lines().filter(line -> line.contains(" outbox.event.")))
                .hasSize(60);
        successor.signal("TERM");
        successor.expect(0, SOON);
        assertThat(new OutboxTable(database).number("SELECT count(*) FROM pg_namespace WHERE nspname = 'outbox_demo'"))
                .isZero();
    }

    /** More than once: a commit on its way is lost with the server, and its transaction's number given to another one. */
    @Test
    void theWriterContinuesWhenItsDatabaseHasBeenRestarted() throws Exception {
        long before = rows();
        Outboxctl demo = writeWithoutEnd();

        StackProcess postgres = pipeline.stack().postgresProcess().orElseThrow();
        for (int restart = 1; restart <= 3; restart++) {
            postgres.kill();
            demo.awaitErrors("Retrying an order", restart, SOON);
            postgres.start();
            demo.awaitErrors("accepts writes again", restart, SOON);
        }

        endsCleanAfterTheOutage(demo, before);
    }

    /** The server commits, and says to the client that its connection ends: a commit that only looks like a failure. */
    @Test
    void aCommitThatWasNotAnsweredCountsAsWhatBecameOfIt() throws Exception {
        long before = rows();
        Outboxctl demo = writeWithoutEnd();

        leaveCommitsUnanswered(() -> demo.awaitError("Retrying an order", SOON));

        endsCleanAfterTheOutage(demo, before);
    }

    @Test
    @SuppressWarnings("try") // the writers work by themselves
    void aWriterStoppedBeforeItsRetryStillResolvesItsCommit() throws Exception {
        long before = rows();
        Ledger ledger = new Ledger();
        AtomicBoolean failed = new AtomicBoolean();
        OutagePolicy holdingTheFirstToFail = new OutagePolicy(SOON, sentence -> {
            boolean first = failed.compareAndSet(false, true);
            while (first && !Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });

        try (DemoSchema schema = DemoSchema.create(database);
                OrderWriters writers = OrderWriters.start(
                        database, ledger, new CommitClock(), Long.MAX_VALUE, 200, holdingTheFirstToFail)) {
            await().atMost(SOON).until(() -> ledger.outstanding() > 100);
            leaveCommitsUnanswered(() -> await().atMost(SOON).untilTrue(failed));
        }

        assertThat(ledger.verdict().committed()).isEqualTo(rows() - before);
        OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
        String end = outbox.walPosition();
        // The next test would take these events for its own.
        await().atMost(SOON).until(() -> outbox.slotHasConfirmed(end));
    }

    @Test
    void tailShowsWhyAnEventIsADeadLetterAndNotWhatIsInIt() throws Exception {
        new OutboxTable(pipeline.stack().postgres())
                .insertUnchecked(OutboxRow.of("a/b").key("k7").payload("{\"card\": \"not-to-be-shown\"}"));

        CommandResult tail = Outboxctl.start(
                        "tail", "--bootstrap-servers", kafka, "--topics", "none", "--from-beginning", "--events", "1")
                .expect(0, SOON);
        assertThat(tail.output()).contains("outbox.dead-letter", "k7", "TOPIC_ILLEGAL");
        assertThat(tail.everything()).doesNotContain("not-to-be-shown");
    }

    @Test
    void aDatabaseWithoutAnOutboxIsNamed() throws Exception {
        PostgresAddress right = pipeline.stack().postgres();
        String wrong =
                new PostgresAddress(right.host(), right.port(), "template1", right.user(), right.password()).jdbcUrl();

        Outboxctl demo = Outboxctl.start("demo", "--jdbc-url", wrong, "--bootstrap-servers", kafka);

        assertThat(demo.awaitExit(SOON)).isEqualTo(1);
        assertThat(demo.errorLines()).singleElement().asString().contains("template1", "public.outbox", "--jdbc-url");
    }

    private static void leaveCommitsUnanswered(Runnable awaitFailure) throws Exception {
        PostgresAddress postgres = pipeline.stack().postgres();
        OutboxTable outbox = new OutboxTable(postgres);
        outbox.execute("ALTER SYSTEM SET synchronous_standby_names = 'nobody'");
        outbox.execute("SELECT pg_reload_conf()");
        try {
            await().atMost(SOON).until(() -> new OutboxTable(postgres).number("SELECT count(*)" + WAITING_COMMITS) > 0);
            outbox.execute("SELECT pg_terminate_backend(pid)" + WAITING_COMMITS);
            awaitFailure.run();
        } finally {
            outbox.execute("ALTER SYSTEM RESET synchronous_standby_names");
            outbox.execute("SELECT pg_reload_conf()");
        }
    }

    private static Outboxctl writeWithoutEnd() throws Exception {
        Outboxctl demo = Outboxctl.start(
                "demo", "--jdbc-url", database.jdbcUrl(), "--bootstrap-servers", kafka, "--rate", "200");
        demo.awaitLine(" outbox.event.order ", SOON);
        return demo;
    }

    /** @param before the rows of the outbox when the demo began; each one since then must be in its verdict */
    private static void endsCleanAfterTheOutage(Outboxctl demo, long before) throws Exception {
        demo.awaitError("accepts writes again", SOON);
        int shown = demo.output().length();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(demo.output().length())
                        .as(() -> "events flow; the connector is %s%n%s"
                                .formatted(pipeline.stack().connect().status(OutboxPipeline.CONNECTOR), demo.errors()))
                        .isGreaterThan(shown));
        demo.signal("INT");

        assertThat(demo.awaitExit(SOON)).as(demo.errors()).isZero();
        assertThat(demo.lastLine()).startsWith((rows() - before) + " events: 0 lost, 0 duplicated, 0 out of order; ");
    }

    private static void writeOrders(int events) throws Exception {
        Outboxctl demo = Outboxctl.start(
                "demo",
                "--jdbc-url",
                database.jdbcUrl(),
                "--bootstrap-servers",
                kafka,
                "--events",
                Integer.toString(events),
                "--exit");
        demo.expect(0, SOON);
        assertThat(demo.lastLine()).startsWith(events + " events: 0 lost, 0 duplicated, 0 out of order;");
    }

    private static Outboxctl consume() throws Exception {
        return Outboxctl.start("consume", "--jdbc-url", effects.jdbcUrl(), "--bootstrap-servers", kafka);
    }

    private static long rows() throws SQLException {
        return new OutboxTable(pipeline.stack().postgres()).number("SELECT count(*) FROM public.outbox");
    }
}
