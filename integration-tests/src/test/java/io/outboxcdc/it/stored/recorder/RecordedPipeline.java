package io.outboxcdc.it.stored.recorder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.stored.recorder.Recording.JSON;
import static org.awaitility.Awaitility.await;

/** The stack on which a release is recorded, and the events that were written there, by their names. */
final class RecordedPipeline {

    static final String NAME = "outbox";

    final Recording recording;
    final LocalStack stack;
    final OutboxTable outbox;
    final KafkaContents kafka;
    final Map<String, UUID> events = new TreeMap<>();

    RecordedPipeline(Recording recording, LocalStack stack) {
        this.recording = recording;
        this.stack = stack;
        outbox = new OutboxTable(stack.postgres());
        kafka = new KafkaContents(stack.bootstrapServers());
    }

    Map<String, String> shippedSettings() throws IOException {
        Map<String, String> settings = ShippedConnector.withVariables(recording.home(), "OUTBOX_");
        settings.putAll(ShippedConnector.EXACTLY_ONCE);
        return settings;
    }

    void run(String line) throws Exception {
        recording.run(TestStacks.environment(stack), line);
    }

    UUID write(String name, String type, String key) throws Exception {
        UUID id = outbox.insert(row(name, type, key));
        events.put(name, id);
        return id;
    }

    /** An order whose headers are not an object. */
    UUID writeInvalid(String name, String key) throws Exception {
        UUID id = outbox.insertUnchecked(row(name, "order", key).headers("[]"));
        events.put(name, id);
        return id;
    }

    void awaitRecord(String topic, UUID id) {
        try (Topics topics = new Topics(stack)) {
            topics.await(topic, id, SOON);
        }
    }

    void awaitTrue(String condition) {
        await(condition).atMost(SOON).until(() -> "t".equals(outbox.text("SELECT " + condition)));
    }

    /** Waits until the slot has confirmed all that was written. The transaction id moves an idle server's WAL. */
    void awaitConfirmed(String slot) throws Exception {
        String end = outbox.text("SELECT pg_current_wal_insert_lsn(), pg_current_xact_id()");
        awaitTrue("confirmed_flush_lsn >= '%s' FROM pg_replication_slots WHERE slot_name = '%s'".formatted(end, slot));
    }

    JsonNode offsets(String connector) throws IOException {
        return JSON.readTree(ConnectCalls.offsets(stack.connect(), connector).orElse("[]"));
    }

    /** Each connector has the name of its slot. */
    void stop(String connector) {
        stack.connect().stop(connector);
        new Restart(outbox, connector).awaitFreeSlot();
    }

    /** Saves a stopped connector's offsets with the facts that its next task finds, and resumes it. */
    void recordRestart(String name, String connector) throws Exception {
        Restart restart = new Restart(outbox, connector);
        ObjectNode facts = restart.facts().put("connector", connector);
        facts.set("offsets", offsets(connector));
        facts.set("kafka", kafka.logs(connector));
        stack.connect().resume(connector);
        recording.save("offsets/" + name + ".json", facts.put("resumedAt", restart.awaitPosition()));
    }

    private static OutboxRow row(String name, String type, String key) {
        return OutboxRow.of(type)
                .key(key)
                .payload("{\"event\": \"" + name + "\", \"total\": 30.50, \"city\": \"Zürich\"}")
                .headers("{\"tenant\": \"a\"}");
    }
}
