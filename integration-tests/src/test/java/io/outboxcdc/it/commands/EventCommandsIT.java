package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code find}, {@code tail} and {@code replay} on a running pipeline. */
@Tag("full")
class EventCommandsIT extends OperatedPipeline {
    @BeforeAll
    static void deploy() {
        pipeline.deployConnector();
    }

    @Test
    @Tag("smoke")
    void findReportsWhereAnEventIs() throws Exception {
        UUID dead = outbox.insertUnchecked(OutboxRow.of("il/legal").key("held"));
        UUID id = delivered(OutboxRow.of("found").headers("{\"tenant\": \"a\"}").payload("\"secret\""));
        long offset = topics.await("outbox.event.found", id, SOON).offset();

        assertThat(run(0, "find " + id.toString().toUpperCase(Locale.ROOT)).output())
                .contains("delivered", "outbox.event.found", "offset " + offset, "tenant: a")
                .doesNotContain("secret");
        assertThat(run(3, "find " + dead).output()).contains("dead-lettered", "TOPIC_ILLEGAL");
        assertThat(run(0, "tail --exit --dead-letters").output())
                .contains(dead.toString())
                .doesNotContain(id.toString());
        assertThat(status(4, UUID.randomUUID())).isEqualTo("unknown");
        assertThat(status(4, "it's")).isEqualTo("unknown");

        outbox.execute("DELETE FROM outbox");
        stop("outbox", "outbox");
        try {
            assertThat(status(0, id)).isEqualTo("delivered");
            assertThat(status(4, outbox.insert(OutboxRow.of("found")))).isEqualTo("pending");
        } finally {
            pipeline.stack().connect().resume("outbox");
        }
    }

    @Test
    void tailFiltersEscapesAndEnds() throws Exception {
        OutboxRow row = OutboxRow.of("tailed");
        UUID old = delivered(row.key("old").eventType("Old"));
        Instant since = Instant.now();
        String key = "k\033[31m\r\n" + (char) 0x202E;
        UUID id = delivered(row.key(key).payload("\"secret\""));
        String tail = "tail --exit --aggregate-type=tailed";

        assertThat(run(0, tail).output())
                .containsPattern("k\\\\u001b\\[31m\\\\r\\\\n\\\\u202e .*" + id)
                .doesNotContain("secret", "\033");
        for (String filter : List.of("--id=" + old, "--aggregate-id=old", "--event-type=Old")) {
            assertThat(run(0, tail + " " + filter).output())
                    .contains(old.toString())
                    .doesNotContain(id.toString());
        }
        JsonNode event = json(0, tail + " --payload --since=" + since);
        assertThat(event.path("key").asText()).isEqualTo(key);
        assertThat(event.path("payload").asText()).isEqualTo("\"secret\"");
        assertThat(run(0, "tail --exit --aggregate-type=absent").output()).isEmpty();
    }

    @Test
    void aKilledReplayContinuesAndIsNotAFaultForVerify() throws Exception {
        OutboxRow row = OutboxRow.of("replayed").headers("{\"tenant\": \"a\"}");
        List<UUID> ids = new ArrayList<>();
        for (int n = 0; n < 6; n++) {
            ids.add(outbox.insert(row.key("7")));
        }
        UUID other = delivered(row.key("8"));
        String replay = "replay --aggregate-type=replayed --aggregate-id=7 --since=1h";
        assertThat(json(0, replay + " --dry-run").path("planned").asInt()).isEqualTo(6);

        // Rewrites the first row, which must neither look late to verify nor lose its place in the next replay.
        run(0, "replay --yes " + ids.get(0));
        run(0, "verify --aggregate-type=replayed");
        Outboxctl killed = Outboxctl.spawn(environment(), (replay + " --yes --rate=1").split(" "));
        killed.awaitLine("Replayed 1 of 6", SOON);
        killed.signal("KILL");
        killed.awaitExit(SOON);
        String name = json(0, replay + " --yes").path("name").asText();

        assertThat(json(0, replay).path("status").asText()).isEqualTo("nothing-to-do");
        assertThat(json(0, "verify --aggregate-type=replayed")
                        .at("/counts/rows")
                        .asInt())
                .isEqualTo(7);
        assertThat(topics.idsOf("outbox.event.replayed")).hasSize(14).containsOnlyOnce(other);
        assertThat(topics.records("outbox.event.replayed"))
                .filteredOn(record ->
                        HeaderText.of(record.headers(), "outbox-replay").equals(Optional.of(name)))
                .allMatch(record -> Topics.header(record, "tenant").equals("a"))
                .extracting(record -> UUID.fromString(Topics.header(record, "id")))
                .isEqualTo(ids);
    }

    private static String status(int exitCode, Object id) throws Exception {
        return json(exitCode, "find --grace=0s " + id).path("status").asText();
    }
}
