package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.SynchronizedStandbys;
import io.outboxcdc.service.PostgresUrl;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A stall is blamed on a standby only if the slot waits for it. */
class SynchronizedStandbysIT extends EachPostgresVersion {

    private static final Problem STALL = Problem.error("DELIVERY_STALLED", "connector outbox", "no progress", "Check.");

    @Test
    void withoutSynchronizedStandbysTheFindingIsUnchanged() throws SQLException {
        database.apply();

        assertThat(explain("outbox")).isEqualTo(STALL);
    }

    @Test
    void onlyAFailoverSlotWaitsForAMissingStandby() throws SQLException {
        assumeTrue(version.compareTo(PostgresVersion.PG17) >= 0, "needs failover slots");
        database.apply();
        database.run("SELECT pg_create_logical_replication_slot('plain', 'pgoutput')");
        try {
            database.run("ALTER SYSTEM SET synchronized_standby_slots = 'standby_down'", "SELECT pg_reload_conf()");
            await().until(() -> !database.one("SHOW synchronized_standby_slots").isEmpty());

            assertThat(explain("outbox").code()).isEqualTo(STALL.code());
            assertThat(explain("outbox").cause()).contains("standby_down", "synchronized_standby_slots");
            assertThat(explain("plain")).isEqualTo(STALL);
        } finally {
            database.run(
                    "ALTER SYSTEM RESET synchronized_standby_slots",
                    "SELECT pg_reload_conf()",
                    "SELECT pg_drop_replication_slot('plain')");
            await().until(() -> database.one("SHOW synchronized_standby_slots").isEmpty());
        }
    }

    private Problem explain(String slot) {
        return SynchronizedStandbys.explain(
                STALL, new DatabaseAddress(PostgresUrl.parse(database.url("outbox_monitor"), Map.of())), slot);
    }
}
