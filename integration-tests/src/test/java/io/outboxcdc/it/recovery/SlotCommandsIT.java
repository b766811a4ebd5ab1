package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The slot commands on a running pipeline. They report every loss, and never leave the connector with an offset before
 * its slot.
 */
@Tag("full")
class SlotCommandsIT extends OnSharedPipeline {

    private static final Pattern SERVER = Pattern.compile("--server (\\d+)");
    /** The one event that is lost, and at most the last that is not. */
    private static final Pattern LOSES_IT = Pattern.compile("loses up to [12] events? in");

    private static final int REFUSED = 1;
    private static final int WRONG_ARGUMENTS = 2;

    @BeforeAll
    static void start() {
        deployConnector();
    }

    @BeforeEach
    void isRunning() throws Exception {
        connect().resume(OutboxPipeline.CONNECTOR);
        ConnectCalls.awaitRunning(connect(), OutboxPipeline.CONNECTOR, SOON);
        // What the test before has sent is no loss of this one.
        outbox.awaitConfirmed(SOON);
    }

    @Test
    void advancingASlotRequiresAStoppedConnectorADeletedOffsetAndAnAcceptedLoss() throws Exception {
        topics.await("outbox.event.moved", outbox.insert(OutboxRow.of("moved").key("before")), SOON);
        String[] advance = {"advance", "outbox", "--to", "end"};

        assertThat(refusal(advance))
                .contains("connector outbox is RUNNING with 1 task")
                .contains("is in use by process");

        stopConnector();
        UUID lost = outbox.insert(OutboxRow.of("moved").key("lost"));
        assertThat(refusal(advance)).contains("outboxctl stop --connector outbox --delete-offset");
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);

        CommandResult dryRun = run(advance).expect(0, SOON);
        assertThat(dryRun.output()).containsPattern(LOSES_IT).contains("Nothing was changed");
        String confirmed = one("SELECT confirmed_flush_lsn FROM pg_replication_slots");
        String server = server(dryRun);

        assertThat(failure(
                        WRONG_ARGUMENTS, "advance", "outbox", "--to", "end", "--server", server, "--confirm", "outbux"))
                .contains("the slot is 'outbox'");
        assertThat(refusal("advance", "outbox", "--to", "end", "--server", "1", "--confirm", "outbox"))
                .contains("this is server " + server);
        assertThat(refusal("advance", "outbox", "--to", "end", "--server", server, "--confirm", "outbox"))
                .contains("--accept-loss");
        assertThat(one("SELECT confirmed_flush_lsn FROM pg_replication_slots"))
                .as("nothing was done until now")
                .isEqualTo(confirmed);

        CommandResult done = run(
                        "advance", "outbox", "--to", "end", "--accept-loss", "--server", server, "--confirm", "outbox")
                .expect(0, SOON);
        assertThat(done.output()).contains("Done: slot outbox has confirmed");
        assertThat(one("SELECT action FROM outbox_slot_log ORDER BY logged_at DESC LIMIT 1"))
                .isEqualTo("advance");

        connect().resume(OutboxPipeline.CONNECTOR);
        UUID after = outbox.insert(OutboxRow.of("moved").key("after"));
        topics.await("outbox.event.moved", after, SOON);
        assertThat(topics.idsOf("outbox.event.moved")).doesNotContain(lost);
    }

    @Test
    void upToTheStoredOffsetNothingIsLostAndTheConnectorContinues() throws Exception {
        topics.await("outbox.event.kept", outbox.insert(OutboxRow.of("kept").key("before")), SOON);
        stopConnector();
        UUID waiting = outbox.insert(OutboxRow.of("kept").key("waiting"));

        CommandResult dryRun = run("advance", "outbox").awaitResult(SOON);

        int exitCode = dryRun.exitCode();
        // On a quiet outbox the slot has mostly confirmed all that is stored.
        if (exitCode == 0) {
            assertThat(dryRun.output()).contains("loses no event");
            run("advance", "outbox", "--server", server(dryRun), "--confirm", "outbox")
                    .expect(0, SOON);
        } else {
            assertThat(dryRun.errors())
                    .containsPattern("is at \\S+ already: there is nothing to do|has confirmed \\S+ already");
        }
        connect().resume(OutboxPipeline.CONNECTOR);
        topics.await("outbox.event.kept", waiting, SOON);
        assertThat(topics.idsOf("outbox.event.kept")).hasSize(2);
    }

    @Test
    void aSlotThatWasDroppedIsRecreatedAndTheConnectorStartsThere() throws Exception {
        topics.await("outbox.event.anew", outbox.insert(OutboxRow.of("anew").key("before")), SOON);
        stopConnector();
        UUID lost = outbox.insert(OutboxRow.of("anew").key("lost"));

        CommandResult dryRun = run("drop", "outbox").expect(0, SOON);
        assertThat(dryRun.output()).containsPattern(LOSES_IT);
        String server = server(dryRun);
        run("drop", "outbox", "--accept-loss", "--server", server, "--confirm", "outbox")
                .expect(0, SOON);
        assertThat(one("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");

        String[] recreate = {"recreate", "outbox", "--accept-loss", "--server", server, "--confirm", "outbox"};
        assertThat(refusal(recreate)).contains("outboxctl stop --connector outbox --delete-offset");
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        CommandResult made = run(recreate).expect(0, SOON);
        assertThat(made.output()).contains("50_grants.sql");

        connect().resume(OutboxPipeline.CONNECTOR);
        UUID after = outbox.insert(OutboxRow.of("anew").key("after"));
        topics.await("outbox.event.anew", after, SOON);
        assertThat(topics.idsOf("outbox.event.anew")).doesNotContain(lost);
    }

    @Test
    void oneCommandReplaysTheUndeliveredEventsOfALostSlot() throws Exception {
        topics.await("outbox.event.again", outbox.insert(OutboxRow.of("again").key("before")), SOON);
        stopConnector();
        UUID waiting = outbox.insert(OutboxRow.of("again").key("waiting"));
        one("SELECT pg_drop_replication_slot('outbox')::text");
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);

        CommandResult dryRun = run("recreate", "outbox", "--replay-since", "1h").expect(0, SOON);
        assertThat(dryRun.output())
                .contains("recreate  replays the events written since", "only those that were written before")
                .containsPattern("Replays \\d+ events, including those that Kafka has")
                .contains("Nothing was changed");
        run(
                        "recreate",
                        "outbox",
                        "--replay-since",
                        "1h",
                        "--accept-loss",
                        "--server",
                        server(dryRun),
                        "--confirm",
                        "outbox")
                .expect(0, SOON);

        connect().resume(OutboxPipeline.CONNECTOR);
        topics.await("outbox.event.again", waiting, SOON);
    }

    /** An empty slot says nothing about the events that its predecessor left undelivered. */
    @Test
    void noStartTimeIsCalledLosslessWhileAReplayIsPending() throws Exception {
        connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(outbox::slotIsFree);
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        UUID owed = outbox.insert(OutboxRow.of("owed"));
        String server = "--server=" + one("SELECT system_identifier FROM pg_control_system()");
        run("recreate", "outbox", "--accept-loss", server, "--confirm=outbox").expect(0, SOON);

        assertThat(refusal("recreate", "outbox", "--replay-since=0s", server, "--confirm=outbox"))
                .contains("replay is pending", "--accept-loss");

        assertThat(one("SELECT owes_events FROM outbox_slot")).isEqualTo("t");
        run("recreate", "outbox", "--replay-since=1h", "--accept-loss", server, "--confirm=outbox")
                .expect(0, SOON);
        connect().resume(OutboxPipeline.CONNECTOR);
        topics.await("outbox.event.owed", owed, SOON);
    }

    @Test
    void openTransactionsAreAwaitedBeforeTheSlotIsReplacedAndAreReplayed() throws Exception {
        stopConnector();
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        assertThat(failure(WRONG_ARGUMENTS, "recreate", "outbox", "--replay-since", "2999-01-01T00:00:00Z"))
                .contains("is in the future");
        CommandResult dryRun = run("recreate", "outbox", "--replay-since", "1s").expect(0, SOON);
        UUID open;
        try (Connection writer = pipeline.stack().postgres().connect();
                Statement insert = writer.createStatement()) {
            writer.setAutoCommit(false);
            try (ResultSet row = insert.executeQuery("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                    + " VALUES (gen_random_uuid(), 'open', '1', '{}') RETURNING id")) {
                row.next();
                open = row.getObject(1, UUID.class);
            }
            Outboxctl recreate = run(
                    "recreate",
                    "outbox",
                    "--replay-since",
                    "0s",
                    "--accept-loss",
                    "--server",
                    server(dryRun),
                    "--confirm",
                    "outbox");
            recreate.awaitLine("Waiting for open transactions to end: process \\d+\\.", SOON);
            assertThat(one("SELECT count(*) FROM pg_replication_slots")).isEqualTo("1");
            writer.commit();
            recreate.expect(0, SOON);
        }

        connect().resume(OutboxPipeline.CONNECTOR);
        topics.await("outbox.event.open", open, SOON);
    }

    @Test
    void anEventThatIsRefusedByNowIsNamedAndStopsNoOther() throws Exception {
        topics.await(
                "outbox.event.refused", outbox.insert(OutboxRow.of("refused").key("before")), SOON);
        stopConnector();
        UUID illegal = outbox.insert(OutboxRow.of("refused").key("forbidden"));
        UUID waiting = outbox.insert(OutboxRow.of("refused").key("waiting"));
        outbox.execute("ALTER TABLE outbox ADD CONSTRAINT newer CHECK (aggregate_id <> 'forbidden') NOT VALID");
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);

        String[] recreate = {"recreate", "outbox", "--replay-since", "1h"};
        CommandResult dryRun = run(recreate).expect(0, SOON);
        assertThat(dryRun.output()).contains("Cannot replay 1 event,", illegal + ": ");
        List<String> confirmed = new ArrayList<>(List.of(recreate));
        confirmed.addAll(List.of("--accept-loss", "--server", server(dryRun), "--confirm", "outbox"));
        run(confirmed.toArray(String[]::new)).expect(0, SOON);
        outbox.execute("ALTER TABLE outbox DROP CONSTRAINT newer");

        connect().resume(OutboxPipeline.CONNECTOR);
        topics.await("outbox.event.refused", waiting, SOON);
        assertThat(one("SELECT count(*) FROM outbox WHERE id = '" + illegal + "'"))
                .as("it stays where it was")
                .isEqualTo("1");
    }

    /** Here it is the plugin. Up to PostgreSQL 17 the same comes of a publication that was made anew. */
    @Test
    void aSlotThatTheServerCannotDecodeForUsCanBeDropped() throws Exception {
        one("SELECT pg_create_logical_replication_slot('foreign', 'test_decoding')::text");
        one("INSERT INTO outbox_slot VALUES ('foreign', 'outbox', '0/0') RETURNING 1");
        outbox.insert(OutboxRow.of("foreign"));
        String[] drop = {
            "slot",
            "drop",
            "foreign",
            "--without-connector",
            "--jdbc-url",
            pipeline.stack().postgres().jdbcUrl()
        };

        CommandResult dryRun = Outboxctl.start(drop).expect(0, SOON);
        assertThat(dryRun.output()).contains("events that cannot be counted (the server cannot decode it: ");

        List<String> confirmed = new ArrayList<>(List.of(drop));
        confirmed.addAll(List.of("--accept-loss", "--server", server(dryRun), "--confirm", "foreign"));
        Outboxctl.start(confirmed.toArray(String[]::new)).expect(0, SOON);
        one("DELETE FROM outbox_slot WHERE slot_name = 'foreign' RETURNING 1");
    }

    @Test
    void aConnectorMustBeNamedOrDenied() throws Exception {
        Outboxctl silent = Outboxctl.start(
                "slot",
                "drop",
                "outbox",
                "--jdbc-url",
                pipeline.stack().postgres().jdbcUrl());

        assertThat(silent.awaitExit(SOON)).isEqualTo(WRONG_ARGUMENTS);
        assertThat(silent.errors()).contains("--connect-url").contains("--without-connector");
        assertThat(refusal("drop", "outbox", "--connector", "nobody")).contains("There is no connector nobody");
    }

    private static Outboxctl run(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("slot"));
        all.addAll(List.of(arguments));
        all.addAll(List.of(
                "--jdbc-url",
                pipeline.stack().postgres().jdbcUrl(),
                "--connect-url",
                pipeline.stack().connectUrl().toString()));
        return Outboxctl.start(all.toArray(String[]::new));
    }

    private static String refusal(String... arguments) throws Exception {
        return failure(REFUSED, arguments);
    }

    private static String failure(int exitCode, String... arguments) throws Exception {
        return run(arguments).expect(exitCode, SOON).errors();
    }

    private static String server(CommandResult dryRun) {
        Matcher matcher = SERVER.matcher(dryRun.output());
        assertThat(matcher.find()).as(dryRun.everything()).isTrue();
        return matcher.group(1);
    }

    private static String one(String sql) throws Exception {
        return String.valueOf(outbox.text(sql));
    }

    private static void stopConnector() {
        connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON)
                .until(() -> one("SELECT active FROM pg_replication_slots").equals("f"));
    }
}
