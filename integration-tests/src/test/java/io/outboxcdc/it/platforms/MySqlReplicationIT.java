package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A MariaDB primary that also replicates from another server, and by default does not log what it applies. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
class MySqlReplicationIT {

    private int rows;

    @Test
    void theTaskRunsOnlyWhileTheOutboxIsNotReplicated(@TempDir Path folder, @TempDir Path sourceFolder)
            throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MARIADB, folder);
                MySqlServer source = new MySqlServer(Flavor.MARIADB, sourceFolder)) {
            pipeline.start(JvmProfile.QUICK_START);
            source.start("--server-id=2");
            source.sql("mysql", "CREATE DATABASE `" + MySqlServer.DATABASE + "`");
            source.sql(
                    MySqlPipeline.script() + "RESET MASTER; CREATE DATABASE other; CREATE TABLE other.price (n INT)");
            pipeline.server.sql("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'root', MASTER_PORT = "
                    + source.port + ", MASTER_USE_GTID = no; START REPLICA");
            await().until(() -> pipeline.server.sql("SHOW DATABASES").contains("other"));
            pipeline.settings.putAll(Map.of("heartbeat.interval.ms", "500", "connect.keep.alive.interval.ms", "4000"));
            filter(pipeline, MySqlServer.DATABASE);
            pipeline.deploy();
            ConnectClient connect = pipeline.stack().connect();

            // Long enough for several comparisons.
            await().during(Duration.ofSeconds(12)).atMost(Duration.ofMinutes(1)).until(() -> {
                source.sql("INSERT INTO other.price VALUES (1)");
                pipeline.server.sql(insert(rows, ++rows));
                return !connect.status("outbox").orElseThrow().hasFailed();
            });
            pipeline.awaitIds(EVENTS, rows - rows / 100);

            filter(pipeline, "");
            source.sql("ALTER TABLE outbox AUTO_INCREMENT = 5000;" + insert(5000, 5001));

            ReportedState status = await().atMost(Duration.ofSeconds(45))
                    .until(() -> connect.status("outbox").orElseThrow(), ReportedState::hasFailed);
            assertThat(status.tasks().get(0).trace()).contains("seq 5000 ", "log_slave_updates=ON");

            // Without the filter it does not start, because a row that is deleted at once would go unnoticed.
            pipeline.server.sql("DELETE FROM outbox");
            connect.stop("outbox");
            connect.resume("outbox");
            await().atMost(Duration.ofSeconds(45))
                    .untilAsserted(() -> assertThat(
                                    connect.status("outbox").orElseThrow().tasks())
                            .anySatisfy(task ->
                                    assertThat(task.trace()).contains("replicate-ignore-db=" + MySqlServer.DATABASE)));
        }
    }

    private static void filter(MySqlPipeline pipeline, String ignored) throws Exception {
        pipeline.server.sql("STOP REPLICA; SET GLOBAL replicate_ignore_db = '" + ignored + "'; START REPLICA");
    }
}
