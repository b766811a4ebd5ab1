package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** New shards are started through Connect's REST API, without the checks of {@code deploy}. */
class ShardCutoverIT extends PipelineTrials {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final List<String> SHARDS = List.of("outbox_1_of_2", "outbox_2_of_2");

    @Test
    void newShardsNeverOvertakeTheEventsOfAFormerSlot() throws Exception {
        splitWithAnEarlyStart();
        mergeAfterAdvancingTheFormerSlots();
    }

    private void splitWithAnEarlyStart() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("shards started before the former slot drained")) {
            stop("outbox");
            FaultStack.write(stack.stack().postgres(), trial, 5);
            prepare(2);
            SHARDS.forEach(this::start);
            awaitLogged("SHARD_CUTOVER_PENDING: Waiting to read slot outbox_2_of_2:");
            migrate("reshard_1_switch");
            FaultStack.write(stack.stack().postgres(), trial, 5);
            for (String shard : SHARDS) {
                awaitLogged("SHARD_CUTOVER_PENDING: Waiting to read slot " + shard + ":.* slot outbox ");
            }
            assertThat(trial.outstanding()).isEqualTo(40);

            trial.hurt(() -> connect().resume("outbox"));

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            retireAsSoonAsTheSlotIsFree();
        }
    }

    /** The trigger delays the record of the last position, which must still precede the slot's release. */
    private void retireAsSoonAsTheSlotIsFree() throws Exception {
        stack.execute("""
                CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NULL; END';
                CREATE TRIGGER slow BEFORE UPDATE OF delivered_lsn ON outbox_slot EXECUTE FUNCTION slow()""");
        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> connect().stop("outbox"), Thread.ofPlatform()::start);
        awaitFree("outbox");
        migrate("reshard_2_retire");
        stopped.join();
        stack.execute("DROP FUNCTION slow CASCADE");
    }

    private void mergeAfterAdvancingTheFormerSlots() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("former slots advanced")) {
            String since = SlotRecovery.now(stack);
            SHARDS.forEach(this::stop);
            FaultStack.write(stack.stack().postgres(), trial, 5);
            prepare(1);
            migrate("reshard_1_switch");
            FaultStack.write(stack.stack().postgres(), trial, 5);
            stack.execute(
                    "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM outbox_slot WHERE slot_name <> 'outbox'");

            connect().deleteOffsets("outbox");
            connect().resume("outbox");

            awaitLogged("SHARD_CUTOVER_PENDING: Waiting to read slot outbox:.* slot outbox_1_of_2 ");
            assertThatThrownBy(() -> migrate("reshard_2_retire")).hasMessageContaining("outbox_1_of_2");
            SHARDS.forEach(connect()::resume);
            await().atMost(SOON)
                    .until(() -> connect().status("outbox").toString().contains("SHARD_CUTOVER_GAP:"));
            assertThat(trial.outstanding()).isEqualTo(40);

            trial.hurt(() -> replayIntoTheNewSlot(since));

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            assertThat(stack.text("SELECT string_agg(slot_name, ' ') FROM pg_replication_slots"))
                    .isEqualTo("outbox");
        }
    }

    /** The steps of "If the old slot is lost or advanced" in docs/how-to/maintain.md#shards. */
    private void replayIntoTheNewSlot(String since) throws Exception {
        for (String name : List.of("outbox", SHARDS.get(0), SHARDS.get(1))) {
            connect().delete(name);
            awaitFree(name);
        }
        String recreate = "slot recreate outbox --without-connector --replay-since " + since;
        String server = new PrintedAdvice("", run(recreate)).first("(--server \\d+)");
        run(recreate + " --accept-loss --confirm outbox " + server);
        stack.execute("DELETE FROM outbox_slot WHERE slot_name <> 'outbox'");
        migrate("reshard_2_retire");
        run("deploy " + ConnectorVariant.file(profile.file()));
    }

    private String run(String line) {
        return Outboxctl.run(TestStacks.environment(stack.stack()), line.split(" ", -1))
                .expect(0)
                .text();
    }

    private void prepare(int shards) throws SQLException {
        try (Connection connection = stack.stack().postgres().connect()) {
            SqlScripts.inFolder(TestHome.path().resolve("sql"))
                    .with("outbox.reshard", "on")
                    .with("outbox.shards", String.valueOf(shards))
                    .applyTo(connection);
        }
    }

    private void migrate(String script) throws Exception {
        stack.execute(Files.readString(TestHome.path().resolve("sql/migrations/" + script + ".sql")));
    }

    private void start(String shard) {
        connect()
                .put(
                        shard,
                        profile.configuration(
                                Map.of("slot.name", shard, "publication.name", shard, "topic.prefix", shard)));
    }

    private void stop(String name) {
        connect().stop(name);
        awaitFree(name);
    }

    private void awaitFree(String name) {
        await().atMost(SOON)
                .until(() -> stack.text("SELECT active FROM pg_replication_slots WHERE slot_name = '" + name + "'")
                        .equals("f"));
    }

    private void awaitLogged(String pattern) {
        await(pattern)
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> Pattern.compile(pattern)
                        .matcher(Files.readString(stack.worker().log()))
                        .find());
    }

    private ConnectClient connect() {
        return stack.stack().connect();
    }
}
