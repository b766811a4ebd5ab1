package io.outboxcdc.it.compat;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The commands keep the JSON keys and exit codes of each release that has them, and continue from what its commands stored. */
@Tag("ci")
@Tag("more-variants")
@RequiresProgram({"git", "tar", "mvn"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ParameterizedClass
@MethodSource("releases")
class ReleasedCommandsIT extends OperatedPipeline {

    private static Path release;
    private static UUID event;
    private static UUID letter;

    @Parameter
    ReleasedBuild build;

    static List<ReleasedBuild> releases() {
        return ReleasedBuild.selectedFrom(ReleasedBuild.V0_2_0);
    }

    @BeforeParameterizedClassInvocation
    static void installTheReleasedSql(ReleasedBuild build) throws Exception {
        if (release != null) {
            releaseStack();
            startStack();
        }
        release = build.home();
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DROP SCHEMA public CASCADE;"
                + " CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC");
        apply(SqlScripts.inFolder(release.resolve("sql")));
        pipeline.deployConnector();
        letter = outbox.insertUnchecked(OutboxRow.of("no topic!"));
        event = delivered(OutboxRow.of("order"));
        outbox.execute("""
                INSERT INTO inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time,
                                           header_names, header_values, state, attempts)
                VALUES ('billing', 'm1', gen_random_uuid(), 'orders', 0, 0, now(), '{}', '{}', 'parked', 1)""");
    }

    @Test
    @Order(1)
    void theVersionDiffers() throws Exception {
        assertThat(run(0, "--version").output()).contains(TestHome.productVersion());
        assertThat(released(0, "--version")).startsWith("outboxctl").doesNotContain(TestHome.productVersion());
    }

    @ParameterizedTest
    @Order(1)
    @ValueSource(
            strings = {
                "status --output=json",
                "doctor --output=json",
                "verify --json=-",
                "find EVENT --output=json",
                "find LETTER --output=json",
                "deadletters list --output=json",
                "deadletters show LETTER --payload --output=json",
                "deadletters redrive --all --set=aggregate_type=fixed --dry-run --output=json",
                "inbox list --output=json"
            })
    void keepsItsJsonKeysAndExitCode(String template) throws Exception {
        assertSameContract(template.replace("EVENT", event.toString()).replace("LETTER", letter.toString()));
    }

    @Test
    @Order(2)
    void theJournalAndReplayMarkersStillCount() throws Exception {
        released(0, "deadletters discard --all --yes");
        String replay = "replay --aggregate-type=order --yes";
        JsonNode replayed = JSON.readTree(released(0, replay + " --output=json"));

        assertThat(run(0, "deadletters list").output()).doesNotContain(letter.toString());
        assertThat(run(0, "deadletters list --include-resolved").output()).contains(letter.toString());
        assertSameContract(replay + " --output=json");
        UUID last = delivered(OutboxRow.of("order"));
        assertThat(topics.idsOf("outbox.event.order")).containsExactly(event, event, last);
        assertThat(JsonKeys.of(json(0, replay + " --name=again"))).containsAll(JsonKeys.of(replayed));
    }

    @Test
    @Order(3)
    void aCutoverToShardsIsCompletedWithTheReleasedFiles(@TempDir Path folder) throws Exception {
        ShardedStack sharded = new ShardedStack(pipeline.stack(), folder, 2);
        released(0, "init " + folder + " --name=outbox --shards=2");
        outbox.execute("DELETE FROM outbox WHERE id = '" + letter + "'");
        apply(SqlScripts.inFolder(folder.resolve("sql")).with("outbox.reshard", "on"));
        stop("outbox", "outbox");
        UUID before = outbox.insert(OutboxRow.of("moved"));
        sharded.migrate("reshard_1_switch");
        UUID after = outbox.insert(OutboxRow.of("moved"));
        String switched = outbox.walPosition();

        assertThat(sharded.deploy(1).errors()).contains("SHARD_CUTOVER_PENDING");
        pipeline.stack().connect().resume("outbox");
        await().atMost(SOON).until(() -> outbox.slotHasConfirmed(switched));
        sharded.deploy(0);
        stop("outbox", "outbox");
        pipeline.stack().connect().delete("outbox");
        sharded.migrate("reshard_2_retire");

        topics.await("outbox.event.moved", after, SOON);
        assertThat(topics.idsOf("outbox.event.moved")).containsExactly(before, after);
        dropSlot("outbox-1-of-2", "outbox_1_of_2");
        assertSameContract("slot recover --connector=outbox-1-of-2 --dry-run --output=json");
    }

    private static void assertSameContract(String line) throws Exception {
        Outboxctl current = Outboxctl.startWith(environment(), line.split(" "));
        int exitCode = current.awaitExit(SOON);
        List<String> keys = JsonKeys.of(JSON.readTree(released(exitCode, line)));

        assertThat(exitCode).as(current.everything()).isNotIn(1, 2);
        assertThat(keys).isNotEmpty();
        assertThat(JsonKeys.of(JSON.readTree(current.output()))).containsAll(keys);
    }

    private static String released(int exitCode, String line) throws Exception {
        return Outboxctl.startScript(release.resolve("outboxctl"), environment(), line.split(" "))
                .expect(exitCode, SOON)
                .output();
    }

    private static void apply(SqlScripts scripts) throws SQLException {
        try (Connection connection = pipeline.stack().postgres().connect()) {
            scripts.applyTo(connection);
        }
    }
}
