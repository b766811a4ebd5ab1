package io.outboxcdc.it.stored.recorder;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.platforms.MySqlPipeline;
import io.outboxcdc.it.platforms.MySqlServer;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.stored.recorder.Recording.JSON;
import static org.awaitility.Awaitility.await;

/** Saves a MariaDB outbox with five rows, and the offset of a connector that has read the first three. */
class MySqlRecorder {

    @Test
    void recordTableAndOffset(@TempDir Path work) throws Exception {
        Recording recording = Recording.ofThisCheckout();
        try (MySqlPipeline pipeline = new MySqlPipeline(MySqlServer.Flavor.MARIADB, work)) {
            pipeline.start(JvmProfile.QUICK_START);
            pipeline.server.sql(MySqlPipeline.insert(0, 1));
            pipeline.deploy();
            pipeline.awaitIds(MySqlPipeline.EVENTS, 1);
            pipeline.server.sql(MySqlPipeline.insert(1, 3));
            pipeline.awaitIds(MySqlPipeline.EVENTS, 3);

            ConnectClient connect = pipeline.stack().connect();
            connect.stop("outbox");
            await().atMost(SOON)
                    .until(() ->
                            ConnectCalls.offsets(connect, "outbox").orElse("").contains("outbox\":3"));
            String[] end = pipeline.server.sql("SHOW MASTER STATUS").split("\t", -1);
            pipeline.server.sql(MySqlPipeline.insert(3, 5));
            recording.save(
                    "mysql/offsets.json",
                    JSON.createObjectNode()
                            .put("binlogFile", end[0])
                            .put("binlogEnd", Long.parseLong(end[1]))
                            .set(
                                    "offsets",
                                    JSON.readTree(ConnectCalls.offsets(connect, "outbox")
                                            .orElseThrow())));
            Shell.run(
                    "mariadb-dump --no-defaults --skip-comments -h127.0.0.1 -P%d -uroot %s >\"$DUMP\""
                            .formatted(pipeline.server.port, MySqlServer.DATABASE),
                    Map.of("DUMP", recording.file("mysql/database.sql").toString()));
        }
    }
}
