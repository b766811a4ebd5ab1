package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.platforms.MySqlPipeline.Message;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A committed row that the binlog omits, or that Debezium cannot read, stops the task until the table is replayed. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
@SuppressWarnings("NullAway.Init")
class MySqlGapsIT {

    private MySqlPipeline pipeline;
    private ConnectClient connect;
    private int rows;

    @ParameterizedTest
    @EnumSource
    void noRowIsSkipped(Flavor flavor, @TempDir Path folder) throws Exception {
        try (MySqlPipeline started = new MySqlPipeline(flavor, folder)) {
            pipeline = started;
            pipeline.start(JvmProfile.QUICK_START);
            connect = pipeline.stack().connect();
            // Widens the race: a heartbeat is always due, and the poll outlasts the events after a failure.
            pipeline.settings.putAll(Map.of("heartbeat.interval.ms", "1", "poll.interval.ms", "1000"));
            pipeline.settings.put("connect.keep.alive.interval.ms", "4000");
            pipeline.deploy();
            assertAllDelivered();

            stopsAt(undecodableRow(), "deserializing binlog data");
            stopsAt(rowAfterUnloggedDdl(), "internal schema size");
            rejectsEventsWithoutABinlog();
            findsRowsFilteredWhileStopped();
            refusesFilters();
            refusesAReplicaThatLogsNoUpdates(flavor);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOversizedEventArrivesInOrderOnceTheLimitsAreRaised(Flavor flavor, @TempDir Path folder) throws Exception {
        try (MySqlPipeline started = new MySqlPipeline(flavor, folder)) {
            pipeline = started;
            pipeline.start(JvmProfile.QUICK_START);
            connect = pipeline.stack().connect();
            pipeline.server.sql("ALTER TABLE outbox DROP CONSTRAINT outbox_event_size");
            pipeline.deploy();
            assertAllDelivered();
            pipeline.server.sql("""
                    START TRANSACTION;
                    INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
                    VALUES ('large', 'Order', 'a', JSON_QUOTE(REPEAT('x', 1500000))), ('after', 'Order', 'a', '{}');
                    DELETE FROM outbox;
                    COMMIT""");
            awaitFailure("DEAD_LETTER_INCOMPLETE:");

            TestKafka.of(pipeline.stack()).configure(EVENTS, "max.message.bytes", "2000000");
            pipeline.settings.put("producer.override.max.request.size", "2000000");
            pipeline.settings.put("transforms.outbox.max.record.bytes", "1900000");
            connect.put("outbox", ConnectorVariant.json(pipeline.settings));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(pipeline.read(EVENTS))
                            .filteredOn(event -> event.key().equals("a"))
                            .extracting(Message::id)
                            .containsExactly("large", "after"));
        }
    }

    private String undecodableRow() {
        return "SET sql_mode = ALLOW_INVALID_DATES; INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)"
                + " VALUES (" + rows++ + ", 'Order', 'a', '{}', '2026-02-31');";
    }

    private String rowAfterUnloggedDdl() {
        String alter = "SET sql_log_bin = 0; ALTER TABLE outbox %s; SET sql_log_bin = 1;";
        return alter.formatted("ADD extra INT") + row() + alter.formatted("DROP extra");
    }

    private void stopsAt(String unreadable, String cause) throws Exception {
        int first = rows - 1;
        pipeline.server.sql(unreadable + "DO SLEEP(0.05);" + row());
        awaitFailure(cause);

        restart();

        awaitFailure(cause);
        assertThat(pipeline.read(EVENTS)).allMatch(event -> Integer.parseInt(event.id()) < first);
        pipeline.server.sql("UPDATE outbox SET created_at = NOW()");
        replayTheTable();
    }

    private void rejectsEventsWithoutABinlog() throws Exception {
        connect.stop("outbox");
        pipeline.server.restart("--skip-log-bin");
        assertThatThrownBy(() -> pipeline.server.sql(insert(rows, rows + 1)))
                .hasMessageContainingAll("45000", "log_bin");
        pipeline.server.restart();
        connect.resume("outbox");
        assertAllDelivered();
    }

    private void findsRowsFilteredWhileStopped() throws Exception {
        connect.stop("outbox");
        pipeline.server.sql(row());
        pipeline.server.restart("--binlog-ignore-db=shop-eu");
        String omitted = "seq " + pipeline.server.sql(row() + "SELECT LAST_INSERT_ID();" + row()) + " ";
        pipeline.server.restart();
        pipeline.server.sql(row());
        connect.resume("outbox");
        awaitFailure(omitted);
        restart();
        awaitFailure(omitted);
        replayTheTable();
    }

    private void refusesFilters() throws Exception {
        pipeline.server.restart("--binlog-ignore-db=other", "--binlog-ignore-db=shop-eu");
        pipeline.server.sql(row());
        assertThatThrownBy(pipeline::applyScript).hasMessageContaining("binlog-ignore-db");
        awaitFailure("binlog-ignore-db=shop-eu");

        pipeline.server.restart("--binlog-do-db=shop");
        assertThatThrownBy(pipeline::applyScript).hasMessageContaining("binlog-do-db");
        restart();
        awaitFailure("binlog-do-db=shop-eu");

        pipeline.server.restart(
                "--binlog-do-db=shop",
                "--binlog-do-db=shop-eu",
                "--binlog-ignore-db=shop-eu",
                "--log-slave-updates=OFF");
        pipeline.applyScript();
        replayTheTable();
    }

    /** Only the applier starts, so the source is never contacted. */
    private void refusesAReplicaThatLogsNoUpdates(Flavor flavor) throws Exception {
        pipeline.server.sql((flavor == Flavor.MYSQL ? "CHANGE REPLICATION SOURCE TO SOURCE" : "CHANGE MASTER TO MASTER")
                + "_HOST = '127.0.0.1'; START REPLICA SQL_THREAD; SET GLOBAL read_only = ON");
        restart();
        awaitFailure("_updates=ON");
    }

    private String row() {
        rows++;
        return insert(rows - 1, rows);
    }

    /** Stopping also clears the failed status. */
    private void restart() {
        connect.stop("outbox");
        connect.resume("outbox");
    }

    private void awaitFailure(String cause) {
        ReportedState status = await(cause)
                .atMost(Duration.ofSeconds(45))
                .until(() -> connect.status("outbox").orElseThrow(), ReportedState::hasFailed);
        assertThat(status.tasks().get(0).trace()).contains(cause);
    }

    private void replayTheTable() throws Exception {
        connect.stop("outbox");
        connect.deleteOffsets("outbox");
        connect.resume("outbox");
        assertAllDelivered();
    }

    /** The first row may be in the snapshot, so the second shows that the task streams. */
    private void assertAllDelivered() throws Exception {
        pipeline.server.sql(row());
        pipeline.awaitIds(EVENTS, rows);
        pipeline.server.sql(row());
        List<String> committed =
                pipeline.server.sql("SELECT id FROM outbox").lines().toList();
        assertThat(pipeline.awaitIds(EVENTS, rows)).extracting(Message::id).hasSameElementsAs(committed);
    }
}
