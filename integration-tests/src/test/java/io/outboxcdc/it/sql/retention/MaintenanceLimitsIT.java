package io.outboxcdc.it.sql.retention;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Maintenance on a server that refuses statistics, and after years of operation. */
class MaintenanceLimitsIT extends EachPostgresVersion {

    @ParameterizedTest
    @ValueSource(strings = {"pg_stat_get_wal", "pg_control_system", "pg_stat_get_replication_slot"})
    void retentionRunsWhenAStatisticsFunctionIsRefused(String function) throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.run(Upkeep.insertFrom(30), "REVOKE EXECUTE ON FUNCTION " + function + " FROM PUBLIC");
        try {
            upkeep.round();
            upkeep.round();
            assertThat(database.query("SELECT id FROM outbox"))
                    .as("not confirmed yet")
                    .hasSize(1);

            upkeep.confirmAll();
            upkeep.round();

            assertThat(database.query("SELECT id FROM outbox")).isEmpty();
        } finally {
            database.run("GRANT EXECUTE ON FUNCTION " + function + " TO PUBLIC");
        }
    }

    @Test
    void auditTablesKeepTheirLatestRowsAndAllWithinTheRetention() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.run("UPDATE outbox_upkeep SET audit_rows = 2", """
                INSERT INTO outbox_partition (partition_name, range_from, range_to, dropped_at)
                SELECT 'p' || days, t, t, t FROM generate_series(10, 50) days, LATERAL (SELECT now() - days * interval '1 day' t) s
                """, """
                INSERT INTO outbox_slot_log (logged_at, action, slot_name, lost)
                SELECT now() - days * interval '1 day', 'advance', 'outbox', days FROM unnest('{1,2,3,20,30}'::int[]) days
                """);

        upkeep.round();

        assertThat(database.query("SELECT partition_name FROM outbox_partition"))
                .containsExactlyInAnyOrder("p10", "p11");
        assertThat(database.query("SELECT lost FROM outbox_slot_log")).containsExactlyInAnyOrder("1", "2", "3");
    }
}
