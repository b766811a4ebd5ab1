package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("ci")
class ComparisonMarkIT extends EachPostgresVersion {
    private static final TableName TABLE = new TableName("Billing", "Out box");

    @Test
    void theOwnerWritesAMarkPerSlotThatAnyRoleReadsAndOtherCommentsStay() throws SQLException {
        database.apply();
        database.run("""
                CREATE SCHEMA "Billing";
                CREATE TABLE "Billing"."Out box" (id int);
                COMMENT ON TABLE "Billing"."Out box" IS 'of the table';
                COMMENT ON TYPE "Billing"."Out box" IS 'it''s ours?'""");
        try (Connection owner = database.connect();
                Connection monitor = database.connect("outbox_monitor")) {
            ComparisonMark seen = new ComparisonMark(monitor, "one");
            new ComparisonMark(owner, "one_more").writeRecovered(TABLE, 7);
            assertThat(seen.read(List.of(TABLE)).recovered()).isEmpty();

            new ComparisonMark(owner, "one").writeRecovered(TABLE, 7);
            String first = seen.read(List.of(TABLE)).recovered();
            new ComparisonMark(owner, "one").writeRecovered(TABLE, 7);

            assertThat(first).isNotEmpty().isLessThan(seen.read(List.of(TABLE)).recovered());
            new ComparisonMark(owner, "one").writeCompared(TABLE, 42);
            assertThat(seen.read(List.of(TABLE)).before()).contains(42L);
            assertThatThrownBy(() -> seen.writeRecovered(TABLE, 7)).isInstanceOf(SQLException.class);
            assertThat(monitor.getAutoCommit()).isTrue();
        }
        String comment = "SELECT obj_description(%s) FROM pg_class WHERE relname = 'Out box'";
        assertThat(database.one(comment.formatted("oid, 'pg_class'"))).isEqualTo("of the table");
        assertThat(database.one(comment.formatted("reltype, 'pg_type'")).lines())
                .hasSize(5)
                .startsWith("it's ours?");
    }
}
