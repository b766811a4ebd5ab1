package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.sql.internal.task.WalEnd;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("ci")
class WalEndIT extends EachPostgresVersion {
    @Test
    void aSlotReachesTheEndOnAnIdleServerAfterAWalSwitch() throws Exception {
        database.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        // A background process can write between the statements.
        Awaitility.await().atMost(Duration.ofMinutes(1)).pollInSameThread().untilAsserted(() -> {
            database.run("SELECT pg_current_xact_id()", "SELECT pg_switch_wal()");
            String reached = database.one("SELECT end_lsn FROM pg_replication_slot_advance('outbox', 'FFFF/0')");

            assertThat(database.one("SELECT pg_current_wal_insert_lsn() - '" + reached + "'"))
                    .isEqualTo("40");
            assertThat(database.one("SELECT " + WalEnd.SQL)).isEqualTo(reached);
        });
    }
}
