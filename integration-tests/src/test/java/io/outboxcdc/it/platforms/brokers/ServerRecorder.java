package io.outboxcdc.it.platforms.brokers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.SqlDatabase;
import io.outboxcdc.it.stored.recorder.Recording;
import io.outboxcdc.it.stored.recorder.Restart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

import static io.outboxcdc.it.stored.recorder.Recording.JSON;

/** Saves the configuration and the offset of a Debezium Server that is killed. See the README of the stored fixtures. */
class ServerRecorder {

    private static final String OFFSETS = """
            SELECT json_agg(json_build_object('partition', offset_key::json, 'offset', offset_val::json))
            FROM outbox_server_offset""";

    @Test
    void recordOffset(@TempDir Path work) throws Exception {
        Recording recording = Recording.ofThisCheckout();
        try (ServerPipeline pipeline = new ServerPipeline(work, new RabbitBroker(work), "-XX:TieredStopAtLevel=1")) {
            SqlDatabase database = pipeline::connect;
            pipeline.install();
            pipeline.write(1, 3, "NULL");
            pipeline.deliver();
            pipeline.killEngine();
            pipeline.write(4, 4, "NULL");

            Restart restart = new Restart(database, "billing_outbox");
            ObjectNode facts = restart.facts().put("connector", "billing");
            facts.set("offsets", JSON.readTree(database.text(OFFSETS)));
            pipeline.engine.start();
            recording.save("offsets/debezium-server.json", facts.put("resumedAt", restart.awaitPosition()));
            Files.copy(work.resolve("application.properties"), recording.file("debezium-server.properties"));
        }
    }
}
