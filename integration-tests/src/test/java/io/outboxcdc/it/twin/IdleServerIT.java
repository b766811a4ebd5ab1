package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With an own table, the task writes nothing that would make an idle server move the slot's {@code restart_lsn}. */
@Tag("full")
@RequiresProgram("mvn")
class IdleServerIT {

    private static final String RETAINED =
            "SELECT pg_current_wal_lsn() - restart_lsn FROM pg_replication_slots WHERE slot_name = 'own'";
    private static final String NEXT_TRANSACTION = "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint";
    private static final Duration WITHIN = Duration.ofSeconds(90);

    @Test
    void theWalIsFreedAndTheServerThenStaysIdle(@TempDir Path home) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, ReadmePipeline.OLDEST_DEBEZIUM, true)) {
            OutboxTable server = pipeline.database;
            ConnectClient connect = pipeline.stack.connect();
            server.execute("ALTER SYSTEM SET autovacuum = off");
            server.execute("SELECT pg_reload_conf()");
            ConnectorVariant own = ConnectorVariant.named("own");
            own.createTable(server, "jsonb");
            own.deploy(connect);
            await().atMost(WITHIN).until(() -> server.slotIsRead("own"));
            connect.pause("own");
            await().atMost(WITHIN).until(() -> !connect.status("own").toString().contains("RUNNING"));
            Disturbance.loadAndGoIdle(server);

            connect.resume("own");

            await().atMost(WITHIN)
                    .untilAsserted(() -> assertThat(server.number(RETAINED)).isLessThan(Twins.SEGMENT_BYTES));
            long next = server.number(NEXT_TRANSACTION);
            await().atMost(WITHIN)
                    .during(Duration.ofSeconds(35))
                    .pollInterval(Duration.ofSeconds(5))
                    .until(() -> server.number(NEXT_TRANSACTION) == next);
            assertThat(server.number("SELECT count(*) FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL,"
                            + " 'proto_version', '1', 'publication_names', 'outbox', 'messages', 'true')"))
                    .as("what another reader receives")
                    .isZero();
        }
    }
}
