package io.outboxcdc.it.stored.recorder;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.TestKafka;
import org.apache.kafka.clients.admin.NewTopic;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.awaitility.Awaitility.await;

/** A team's own table has no receipt, so its offsets list idle partitions, and its recovery is noted on the row type. */
record OwnTableSteps(RecordedPipeline pipeline) {

    private static final String NAME = "own";
    private static final String INSERT =
            "INSERT INTO app.own SELECT gen_random_uuid(), 'wide', n, 'Created', '{}' FROM generate_series(1, %d) n";

    void recordIdlePartitionsAndRecovery() throws Exception {
        deploy();
        pipeline.outbox.execute(INSERT.formatted(500));
        pipeline.awaitConfirmed(NAME);
        await().atMost(SOON).until(() -> pipeline.offsets(NAME).toString().contains("\"outbox_acks\":\"+"));
        pipeline.stop(NAME);
        write();
        pipeline.recordRestart("idle-partitions", NAME);
        pipeline.awaitConfirmed(NAME);

        pipeline.stop(NAME);
        pipeline.outbox.execute("DELETE FROM app.own");
        dropSlot();
        write();
        pipeline.run("slot recover --yes --accept-loss --connector=" + NAME);
        // pg_dump omits this comment.
        Files.writeString(
                pipeline.recording.file("row-type-comment.txt"),
                pipeline.outbox.text("SELECT obj_description('app.own'::regtype, 'pg_type')") + "\n");
        pipeline.stop(NAME);
        pipeline.stack.connect().delete(NAME);
        dropSlot();
    }

    private void deploy() throws Exception {
        pipeline.outbox.execute("""
                CREATE SCHEMA app;
                GRANT USAGE ON SCHEMA app TO outbox_cdc;
                CREATE TABLE app.own (
                    id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text, headers text);
                GRANT SELECT ON app.own TO outbox_cdc;
                CREATE PUBLICATION own FOR TABLE app.own""");
        pipeline.outbox.execute("SELECT pg_create_logical_replication_slot('own', 'pgoutput')");
        TestKafka.of(pipeline.stack).createTopics(List.of(new NewTopic("own.event.wide", 80, (short) 1)));
        Map<String, String> settings = pipeline.shippedSettings();
        List.of("topic.prefix", "slot.name", "publication.name").forEach(key -> settings.put(key, NAME));
        settings.put("table.include.list", "app.own");
        settings.put(ROUTER + "table.include.list", "app.own");
        settings.put(ROUTER + "route.topic.replacement", "own.event.${routedByValue}");
        settings.put(ROUTER + "dead.letter.topic", "own.dead-letter");
        pipeline.stack.connect().put(NAME, ConnectorVariant.json(settings));
    }

    private void write() throws Exception {
        pipeline.outbox.execute(INSERT.formatted(1));
    }

    private void dropSlot() throws Exception {
        pipeline.outbox.execute("SELECT pg_drop_replication_slot('own')");
    }
}
