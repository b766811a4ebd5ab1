package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Records real slots for the monitor's simulation, in {@code target/NAME.csv}. The worker stores offsets once a minute.
 * {@code RecordedTraceTest} replays the files, and knows this schedule.
 */
@Tag("benchmark")
class SlotTraceIT {

    private static final String SAMPLE = """
        SELECT string_agg(format('%s,%s,%s,%s,%s,%s,%s', $second, slot_name, active, pg_current_wal_flush_lsn() - '0/0',
            restart_lsn - '0/0', coalesce(confirmed_flush_lsn, restart_lsn) - '0/0', coalesce(sent_lsn, restart_lsn) - '0/0'),
            E'\\n' ORDER BY slot_name)
        FROM pg_replication_slots LEFT JOIN pg_stat_replication ON pid = active_pid""";

    @ParameterizedTest
    @CsvSource({"batch, 180, false", "stop, 0, true"})
    void records(String name, int batchFrom, boolean faults, @TempDir Path folder) throws Exception {
        Map<String, String> worker =
                Map.of("exactly.once.source.support", "disabled", "offset.flush.interval.ms", "60000");
        List<String> lines = new ArrayList<>(List.of("second,slot,active,head,restart,confirmed,sent"));
        try (OutboxPipeline pipeline =
                        TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(worker));
                MixedSlots slots = new MixedSlots(pipeline.stack(), folder);
                Connection writer = slots.database("crm").connect();
                Connection batch = slots.database("reports").connect();
                Connection report = slots.database("reports").connect()) {
            ConnectClient connect = pipeline.stack().connect();
            connect.put(
                    "outbox", ConnectorVariant.json(ConnectorVariant.shipped("outbox-connector-at-least-once.json")));
            slots.startDebezium(
                    "quiet",
                    "public.rare",
                    Map.of(
                            "heartbeat.interval.ms",
                            "5000",
                            "publication.name",
                            "quiet",
                            "publication.autocreate.mode",
                            "filtered"));
            Sql.execute(writer, "INSERT INTO rare DEFAULT VALUES");
            long begin = System.nanoTime();
            for (int second = 0; second <= 270; second++) {
                TimeUnit.NANOSECONDS.sleep(begin + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
                if (second % 5 == 0) {
                    lines.add(Sql.text(writer, SAMPLE.replace("$second", String.valueOf(second))));
                    Files.write(Path.of("target", name + ".csv"), lines);
                }
                Sql.execute(writer, "INSERT INTO customers DEFAULT VALUES");
                if (second >= batchFrom) {
                    Sql.execute(batch, "SELECT pg_logical_emit_message(true, 'batch', repeat('x', 1 << 20))");
                }
                switch (faults ? second : 0) {
                    case 30 -> Sql.execute(report, "BEGIN; INSERT INTO rare DEFAULT VALUES");
                    case 120 -> Sql.execute(report, "COMMIT");
                    case 200 -> connect.stop("debezium");
                    default -> {}
                }
            }
            assertThat(Sql.texts(writer, "SELECT slot_name FROM pg_replication_slots WHERE active"))
                    .contains("outbox", "quiet", "reports", "standby");
        }
    }
}
