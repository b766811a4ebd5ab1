package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Comparing the table's unread rows with the binlog does not stop a healthy task. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
@SuppressWarnings("NullAway.Init")
class MySqlBacklogIT {

    private MySqlPipeline pipeline;
    private ConnectClient connect;
    private int rows;

    @ParameterizedTest
    @EnumSource
    void noFalseAlarm(Flavor flavor, @TempDir Path folder) throws Exception {
        try (MySqlPipeline started = new MySqlPipeline(flavor, folder)) {
            pipeline = started;
            pipeline.start(JvmProfile.QUICK_START);
            if (flavor == Flavor.MYSQL) {
                pipeline.server.restart(
                        "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--binlog-transaction-compression=ON");
            }
            connect = pipeline.stack().connect();
            pipeline.settings.put("heartbeat.interval.ms", "1");
            pipeline.deploy();
            assertDelivering();

            whileStopped(rows(3) + "BEGIN;" + insert(-5, 0)
                    + "ROLLBACK; FLUSH BINARY LOGS; SET auto_increment_increment = 5000;" + rows(3));
            whileStopped(rows(3) + "DELETE FROM outbox ORDER BY seq DESC LIMIT 2;");
            whileStopped(rows(1)
                    + MySqlPipeline.documentedSql("Redrive a dead letter", 0).replace("EVENT_ID", "0"));
            replacesAnEventWhileStopped();
            pipeline.server.sql("SET lock_wait_timeout = 5; ALTER TABLE outbox ADD tenant INT");
            startsBesideAnOpenTransaction();
            restartsWithinALongBacklog();
            whileStopped("TRUNCATE outbox;" + rows(2));
            deploysAfterABacklog("snapshot.mode", "always");
            deploysAfterABacklog("snapshot.mode", "initial");
            deploysAfterABacklog("column.exclude.list", ".*\\.seq");
        }
    }

    private void whileStopped(String sql) throws Exception {
        connect.stop("outbox");
        pipeline.server.sql(sql);
        connect.resume("outbox");
        assertDelivering();
    }

    private void replacesAnEventWhileStopped() throws Exception {
        whileStopped(insert(1, 2).replace("INSERT", "REPLACE").replace("Placed", "Repeated"));

        assertThat(pipeline.read(EVENTS))
                .filteredOn(event -> event.id().equals("1"))
                .extracting(event -> event.headers().get("eventType"))
                .contains("Repeated");
        assertThatThrownBy(
                        () -> pipeline.server.sql(insert(1, 2).replace(";", " ON DUPLICATE KEY UPDATE seq = 999999;")))
                .hasMessageContaining("45000");
    }

    /** The open transaction has the lower seq, and commits after the task has passed its backlog. */
    private void startsBesideAnOpenTransaction() throws Exception {
        connect.stop("outbox");
        pipeline.server.sql("SET GLOBAL TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
        String transaction = "BEGIN;" + rows(1) + "DO SLEEP(10); COMMIT;";
        FutureTask<String> writer = new FutureTask<>(() -> pipeline.server.sql(transaction));
        new Thread(writer).start();
        await().until(() -> pipeline.server.sql("SHOW PROCESSLIST").contains("DO SLEEP"));
        whileStopped(rows(1));
        writer.get();
        pipeline.server.sql("SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }

    private void restartsWithinALongBacklog() throws Exception {
        connect.stop("outbox");
        for (int n = 0; n < 10; n++) {
            pipeline.server.sql(rows(10_000));
        }
        // One record per request, so that the stop comes before the end of the backlog.
        configure("producer.override.batch.size", "0");
        configure("producer.override.buffer.memory", "65536");
        connect.resume("outbox");
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        ConnectCalls.offsets(connect, "outbox").orElseThrow().contains("outbox_unread_seq"));
        connect.stop("outbox");
        assertThat(ConnectCalls.offsets(connect, "outbox").orElseThrow()).contains("outbox_unread_seq");
        configure("producer.override.batch.size", "16384");
        whileStopped(rows(1));
    }

    private void deploysAfterABacklog(String setting, String value) throws Exception {
        connect.stop("outbox");
        pipeline.server.sql("ALTER TABLE outbox AUTO_INCREMENT = 1000000;" + rows(2));
        configure(setting, value);
        connect.resume("outbox");
        assertDelivering();
    }

    private void configure(String setting, String value) {
        pipeline.settings.put(setting, value);
        connect.put("outbox", ConnectorVariant.json(pipeline.settings));
    }

    /** The first row may be part of the backlog, so the second shows that the task has passed its end. */
    private void assertDelivering() throws Exception {
        for (int n = 0; n < 2; n++) {
            pipeline.server.sql(rows(1));
            pipeline.awaitIds(EVENTS, rows - rows / 100);
        }
    }

    private String rows(int count) {
        rows += count;
        return insert(rows - count, rows);
    }
}
