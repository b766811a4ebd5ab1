package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.table.TableFindings;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** Partitioning that duplicates events, and retention that is stuck, as the monitor's role sees them. */
class TableFindingsIT extends EachPostgresVersion {

    @Test
    void aKeyThatTracksProgressIsReportedAtAnyLevel() throws SQLException {
        database.apply();
        database.run("""
                CREATE TABLE shape (relayed boolean, "sentAt" timestamptz, status text, tenant text, statement_id int);
                CREATE TABLE flag (LIKE shape) PARTITION BY LIST (relayed);
                CREATE TABLE expression (LIKE shape) PARTITION BY LIST (("sentAt" IS NULL));
                CREATE TABLE nested (LIKE shape) PARTITION BY LIST (tenant);
                CREATE TABLE nested_a PARTITION OF nested FOR VALUES IN ('a') PARTITION BY LIST (status);
                CREATE TABLE tenants (LIKE shape) PARTITION BY LIST (tenant);
                CREATE TABLE tenants_a PARTITION OF tenants FOR VALUES IN ('a') PARTITION BY HASH (statement_id);
                CREATE TABLE tenants_rest PARTITION OF tenants DEFAULT""");

        assertThat(only("flag", "PARTITION_KEY_MUTABLE").cause()).contains("relayed");
        assertThat(only("expression", "PARTITION_KEY_MUTABLE").cause()).contains("sentAt");
        assertThat(only("nested", "PARTITION_KEY_MUTABLE").cause()).contains("status");
        assertThat(findings("tenants")).isEmpty();
    }

    @Test
    void aPartitionedOutboxIsReportedForAnOverdueOrADefaultPartition() throws SQLException {
        database.install(SqlScripts.bundled().with("outbox.partition_by", "day"));
        database.run(Upkeep.WITHOUT_AUDIT);
        assertThat(findings("outbox")).isEmpty();

        database.run(
                "INSERT INTO outbox_partition (partition_name, range_from, range_to, kept_because) VALUES ('old', now() - interval '10 days', now() - interval '9 days', 'in use')");
        assertThat(only("outbox", "RETENTION_OVERDUE").cause()).contains("old", "in use");

        database.run("CALL outbox_maintain()", "CREATE TABLE rest PARTITION OF outbox DEFAULT");
        assertThat(only("outbox", "PARTITION_DEFAULT").cause()).contains("rest");
    }

    @Test
    void anInheritedRegistrationIsReportedUntilItsFixIsApplied() throws SQLException {
        database.apply();
        database.run("INSERT INTO outbox_slot VALUES ('production', 'outbox', '0/1')");
        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).contains("production");

        String fix = only("outbox", "RETENTION_BLOCKED").fix();
        database.run(fix.substring(fix.indexOf("DELETE")));

        assertThat(findings("outbox")).isEmpty();
        assertThat(database.one("SELECT outbox_slots_behind(NULL) IS NULL")).isEqualTo("t");

        database.run("DELETE FROM outbox_slot");
        assertThat(only("outbox", "RETENTION_BLOCKED").fix()).contains("50_grants.sql");
    }

    @Test
    void expiredRowsAreReportedAfterADayWhateverTheCause() throws SQLException {
        database.apply();
        database.run(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) VALUES ('order', '1', '{}', now() - interval '7 days 20 hours')");
        assertThat(only("outbox", "RETENTION_BLOCKED").fix()).contains("require_audit");
        database.run(Upkeep.WITHOUT_AUDIT);
        assertThat(findings("outbox")).isEmpty();

        database.run("UPDATE outbox_upkeep SET retention = '6 days'");

        assertThat(only("outbox", "RETENTION_OVERDUE").subject()).isEqualTo("table public.outbox");
    }

    private Problem only(String table, String code) throws SQLException {
        List<Problem> findings = findings(table);
        assertThat(findings).as(findings::toString).extracting(Problem::code).containsExactly(code);
        return findings.get(0);
    }

    private List<Problem> findings(String table) throws SQLException {
        try (Connection connection = database.connect("outbox_monitor")) {
            return TableFindings.read(connection, TableName.parse(table), "outbox");
        }
    }
}
