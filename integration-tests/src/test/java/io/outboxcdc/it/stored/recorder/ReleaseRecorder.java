package io.outboxcdc.it.stored.recorder;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.stored.StoredRecord;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StartupProgress;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.stored.recorder.RecordedPipeline.NAME;
import static io.outboxcdc.it.stored.recorder.Recording.JSON;

/** Runs this checkout's programs, and saves what they store. No tier selects it: see the README of the fixtures. */
@SuppressWarnings("NullAway.Init")
class ReleaseRecorder {

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    private final Recording recording = Recording.ofThisCheckout();

    @TempDir
    Path work;

    private RecordedPipeline pipeline;
    private LocalStack stack;
    private OutboxTable outbox;

    @Test
    void recordPipeline() throws Exception {
        try (LocalStack started = LocalStack.start(TestHome.options(), StartupProgress.SILENT)) {
            stack = started;
            pipeline = new RecordedPipeline(recording, stack);
            outbox = pipeline.outbox;
            applyScripts();
            interruptRelay();
            deleteEvent();
            applyScripts();
            createLogins();
            deliver();
            parkMessage();
            claimSequenceId();
            writeLetters();
            writeIncompleteLetter();
            new OwnTableSteps(pipeline).recordIdlePartitionsAndRecovery();
            new MonitorSteps(pipeline, work).recordFindingsAndState();
            pipeline.write("after quiet", "invoice", "3");
            pipeline.recordRestart("quiet", NAME);
            pipeline.awaitConfirmed(NAME);
            pipeline.stop(NAME);
            recordMove();
            interruptRecovery();
            outbox.execute("UPDATE outbox_upkeep SET require_audit = false");

            recording.dump(stack.postgres(), "database");
            recording.save("events.json", pipeline.events);
            recording.save("records.json", pipeline.kafka.records("outbox\\.(event\\..*|dead-letter)"));
            recording.save("groups.json", pipeline.kafka.groups());
            releaseHeldEvents();
            recordCutover();
        }
    }

    private void applyScripts() throws Exception {
        apply(
                stack.postgres(),
                SqlScripts.inFolder(recording.home().resolve("sql"))
                        .with("outbox.polling", "on")
                        .with("outbox.existing_rows", "delivered"));
    }

    /** A deletion in the inserting transaction sets both sequences. It precedes the slot, so no later recovery must accept a loss. */
    private void deleteEvent() throws Exception {
        outbox.execute("""
                BEGIN;
                INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('deleted', '1', '{}');
                DELETE FROM outbox WHERE aggregate_type = 'deleted';
                COMMIT""");
        pipeline.awaitTrue("is_called FROM outbox_self_deleted");
    }

    /** Those that Compose's volume has. */
    private void createLogins() throws Exception {
        outbox.execute("CREATE DATABASE shop");
        Map<String, String> variables = new HashMap<>(Recording.libpq(stack.postgres()));
        variables.put("POSTGRES_PASSWORD", stack.postgres().password());
        Shell.run("psql -X -v ON_ERROR_STOP=1 -f '%s/dist/compose/logins.sql'".formatted(recording.home()), variables);
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + stack.cdcPassword() + "'");
    }

    /** Without heartbeats, the first offset stays inside the transaction of the last row. */
    private void deliver() throws Exception {
        Map<String, String> settings = pipeline.shippedSettings();
        Map<String, String> silent = new HashMap<>(settings);
        silent.put("heartbeat.interval.ms", "0");
        stack.connect().put(NAME, ConnectorVariant.json(silent));
        pipeline.awaitRecord(ORDERS, pipeline.write("delivered", "order", "1"));
        pipeline.stop(NAME);
        settings.put(ConnectorVariant.ROUTER + "on.invalid.event", "hold");
        stack.connect().put(NAME, ConnectorVariant.json(settings));
        pipeline.write("replayed", "receipt", "1");
        pipeline.recordRestart("row", NAME);
        pipeline.awaitConfirmed(NAME);

        recording.save("connector.json", settings);
        recording.save("tasks.json", JSON.readTree(TestMonitors.page(stack.connectUrl(), "/connectors/outbox/tasks")));
        pipeline.run("replay --aggregate-type=receipt --yes");
    }

    private void parkMessage() throws Exception {
        pipeline.write("parked", "order", ParkingConsumer.FAILING_KEY);
        pipeline.awaitRecord(ORDERS, pipeline.write("after parked", "order", ParkingConsumer.FAILING_KEY));
        try (InboxConsumer _ = ParkingConsumer.start(stack.postgres().jdbcUrl(), stack.bootstrapServers())) {
            pipeline.awaitTrue(
                    "count(*) = 2 AND bool_or(state = 'parked') AND (SELECT count(*) = 3 FROM inbox) FROM inbox_message");
        }
    }

    /** An id that is no generated UUID is claimed for its topic and key only. */
    private void claimSequenceId() throws Exception {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(stack.postgres().jdbcUrl());
        InboxReceiver.of(database, Inbox.of("shipping"), RetryPolicy.forever(), (_, _) -> {})
                .receive(StoredRecord.withId("orders", "42"));
        pipeline.awaitTrue("EXISTS (SELECT FROM inbox WHERE topics[2] LIKE 'orders/%')");
    }

    private void writeLetters() throws Exception {
        UUID discarded = pipeline.writeInvalid("discarded", "4");
        UUID redriven = pipeline.writeInvalid("redriven", "5");
        pipeline.awaitConfirmed(NAME);
        pipeline.run("deadletters discard --yes " + discarded);
        pipeline.run("deadletters redrive --set-null=headers --yes " + redriven);
        pipeline.awaitRecord(LETTERS, pipeline.writeInvalid("letter", "held"));
        pipeline.write("first follower", "order", "held");
        pipeline.write("second follower", "order", "held");
        pipeline.awaitTrue("count(*) = 3 FROM outbox_waiting");
    }

    /** The letter omits the payload, so the task copies the row. A low limit keeps the fixture small. */
    private void writeIncompleteLetter() throws Exception {
        String deployed = Files.readString(recording.file("connector.json"));
        Map<String, String> limited = pipeline.shippedSettings();
        limited.put(ConnectorVariant.ROUTER + "max.record.bytes", "4000");
        pipeline.stop(NAME);
        stack.connect().put(NAME, ConnectorVariant.json(limited));
        UUID id = outbox.insert(OutboxRow.of("parcel").key("large").payload('"' + "x".repeat(5000) + '"'));
        pipeline.events.put("oversized", id);
        stack.connect().resume(NAME);
        pipeline.awaitRecord(LETTERS, id);
        pipeline.awaitTrue("count(*) = 1 FROM outbox_kept_copy");
        pipeline.awaitConfirmed(NAME);
        pipeline.stop(NAME);
        stack.connect().put(NAME, deployed);
        stack.connect().resume(NAME);
    }

    /** Runs the statement that the commands print for a deliberate move to another Kafka cluster. */
    private void recordMove() throws Exception {
        try (Connection connection = outbox.connect()) {
            String statement = RecordedCluster.read(connection, List.of(NAME), List.of())
                    .orElseThrow()
                    .recordMove();
            outbox.execute(statement.replace("<cluster>", "'next-cluster'"));
        }
        recording.save("moved-slot.json", JSON.readTree(outbox.text("SELECT to_json(s) FROM outbox_slot s")));
    }

    /** An open transaction holds the command after its list. The task then cannot log in to publish that list. */
    private void interruptRecovery() throws Exception {
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");
        pipeline.write("listed", "invoice", "6");
        Outboxctl command;
        try (Connection open = outbox.connect();
                Statement statement = open.createStatement()) {
            statement.execute("BEGIN; SELECT pg_current_xact_id()");
            command = recording.start(TestStacks.environment(stack), "slot recover --yes");
            command.awaitLine("Waiting for open transactions", SOON);
            outbox.execute("ALTER ROLE outbox_cdc NOLOGIN");
        }
        command.awaitLine("^Resuming", SOON);
        command.signal("KILL");
        command.awaitExit(SOON);
        pipeline.stop(NAME);
        outbox.execute("ALTER ROLE outbox_cdc LOGIN");
    }

    /** The relay publishes before there is a slot. A row lock holds it between its commit in Kafka and its commit in the database. */
    private void interruptRelay() throws Exception {
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DELETE FROM outbox_slot");
        RelayStack.letRelayLogIn(stack.postgres());
        String connectorsDefault = outbox.text("""
                SELECT column_default FROM information_schema.columns
                WHERE table_name = 'outbox' AND column_name = 'published_at'""");
        RelayStack.letRelayPublish(stack.postgres());
        try (RelayProcess relay = relay()) {
            pipeline.writeInvalid("relay letter", "7");
            pipeline.awaitRecord("outbox.event.invoice", pipeline.write("relayed", "invoice", "7b"));
            relay.awaitUntil(() -> outbox.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
            relay.stop();
            pipeline.awaitTrue("end_offsets <> '{}' FROM outbox_relay_topic");
        }
        UUID unmarked = pipeline.write("unmarked", "invoice", "8");
        try (Connection blocker = outbox.connect();
                Statement statement = blocker.createStatement()) {
            statement.execute("BEGIN; SELECT FROM outbox WHERE published_at IS NULL FOR UPDATE");
            try (RelayProcess _ = relay()) {
                pipeline.awaitRecord("outbox.event.invoice", unmarked);
            }
            outbox.execute(
                    "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'outbox_relay'");
        }
        outbox.execute("ALTER TABLE outbox ALTER published_at SET DEFAULT " + connectorsDefault);
    }

    /** Saves the records that this release makes of the held events in the dump. */
    private void releaseHeldEvents() throws Exception {
        pipeline.write("after list", "invoice", "9");
        pipeline.recordRestart("recovery-list", NAME);
        pipeline.awaitConfirmed(NAME);
        pipeline.run("deadletters redrive --set-null=headers --yes " + pipeline.events.get("letter"));
        pipeline.awaitTrue("NOT EXISTS (SELECT FROM outbox_waiting WHERE aggregate_id = 'held')");
        recording.save(
                "released-records.json",
                pipeline.kafka.records(ORDERS).stream()
                        .filter(record -> record.key().equals("held"))
                        .toList());
    }

    /** A second database is left between the switch to two shards and the retirement of its former slot. */
    private void recordCutover() throws Exception {
        pipeline.stop(NAME);
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");
        outbox.execute("CREATE DATABASE sharded");
        PostgresAddress server = stack.postgres();
        PostgresAddress address =
                new PostgresAddress(server.host(), server.port(), "sharded", server.user(), server.password());
        OutboxTable sharded = new OutboxTable(address);
        apply(address, SqlScripts.inFolder(recording.home().resolve("sql")));

        Path files = work.resolve("init");
        recording.run(Map.of(), "init " + files + " --name=outbox --shards=2");
        apply(
                address,
                SqlScripts.inFolder(recording.home().resolve("sql"))
                        .with("outbox.shards", "2")
                        .with("outbox.reshard", "on"));
        sharded.insert(OutboxRow.of("before"));
        sharded.execute(Files.readString(recording.home().resolve("sql/migrations/reshard_1_switch.sql")));
        sharded.insert(OutboxRow.of("after"));
        recording.dump(address, "cutover");
        FileUtils.copyDirectory(files.toFile(), recording.file("init").toFile(), file -> file.isFile());
    }

    /** It holds nothing, or the connector would refuse to take over. */
    private RelayProcess relay() throws Exception {
        return RelayProcess.start(
                recording.home(),
                work,
                "relay",
                TestStacks.jdbcUrl(stack.postgres()),
                stack.bootstrapServers(),
                Map.of("router.on.invalid.event", "dead-letter"));
    }

    private static void apply(PostgresAddress database, SqlScripts scripts) throws Exception {
        try (Connection connection = database.connect()) {
            // The server has two recorded databases.
            scripts.with("outbox.shared_roles", "on").applyTo(connection);
        }
    }
}
