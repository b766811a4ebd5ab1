package io.outboxcdc.it.sql.retention;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** A slot confirms past rows that its publication leaves out. Retention and the tools notice that from the catalogs alone. */
@Tag("ci")
class UnpublishedRowsIT extends EachPostgresVersion {

    private static final TableName OUTBOX = new TableName("public", "outbox");

    /** Each line has the partitioning, what the slot's publication is for, the first version, a fault, and its correction. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none | TABLE outbox            | 14 | ALTER PUBLICATION p DROP TABLE outbox | ALTER PUBLICATION p ADD TABLE outbox
            none | TABLE outbox            | 14 | ALTER PUBLICATION p SET (publish = 'update') | ALTER PUBLICATION p SET (publish = 'insert')
            none | TABLE outbox            | 15 | ALTER PUBLICATION p SET TABLE outbox WHERE (false) | ALTER PUBLICATION p SET TABLE outbox
            none | TABLE outbox            | 15 | ALTER PUBLICATION p SET TABLE outbox (id) | ALTER PUBLICATION p SET TABLE outbox
            none | ALL TABLES              | 14 | DROP PUBLICATION p | CREATE PUBLICATION p FOR ALL TABLES
            none | TABLES IN SCHEMA public | 15 | ALTER PUBLICATION p DROP TABLES IN SCHEMA public | ALTER PUBLICATION p ADD TABLES IN SCHEMA public
            none | TABLES IN SCHEMA public | 15 | CREATE SCHEMA away; ALTER TABLE outbox SET SCHEMA away | ALTER TABLE away.outbox SET SCHEMA public
            day  | TABLE outbox            | 14 | ALTER PUBLICATION p SET (publish_via_partition_root = false) | ALTER PUBLICATION p SET (publish_via_partition_root = true)
            """)
    void aChangeBetweenTwoRoundsIsRememberedUntilTheRowsWereCompared(
            String partitionBy, String scope, int since, String fault, String correction) throws Exception {
        assumeThat(version.isAtLeast(since)).isTrue();
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        database.run(
                "CREATE PUBLICATION p FOR " + scope + " WITH (publish = 'insert', publish_via_partition_root = true)",
                "UPDATE outbox_slot SET publication_name = 'p', compared_xid = DEFAULT");
        upkeep.round();
        assertPending(false);

        database.run(PublicationGuard.anyway(fault), correction);
        upkeep.round();
        assertPending(true);

        try (Connection monitor = database.connect("outbox_monitor")) {
            long now = Long.parseLong(database.one("SELECT pg_current_xact_id()"));
            new ComparisonMark(monitor, "outbox").writeCompared(OUTBOX, now);
        }
        assertPending(false);
    }

    @Test
    void retentionWaitsWhileThePublicationOmitsTheOutbox() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"), Events.INSERT);
        String compared = database.one("SELECT compared_xid FROM outbox_slot");

        upkeep.round();

        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).contains("changed publication");
        assertThat(database.one("SELECT compared_xid FROM outbox_slot")).isEqualTo(compared);
    }

    @Test
    void otherTablesAndRoutineWorkAreNoChange() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");

        database.run(
                "CREATE TABLE other (id int)",
                "ALTER PUBLICATION outbox ADD TABLE other",
                "ALTER PUBLICATION outbox DROP TABLE other",
                "ALTER TABLE outbox ADD tenant text",
                "GRANT SELECT ON outbox TO outbox_monitor",
                "VACUUM FULL outbox",
                "VACUUM (FULL, FREEZE) pg_publication, pg_publication_rel",
                "UPDATE outbox_upkeep SET make_ahead = '10 days'");
        upkeep.pastPartition(3);
        database.apply();
        upkeep.round();

        assertPending(false);
    }

    @Test
    @Tag("smoke")
    void otherColumnsDoNotHideThatTheOutboxWasTakenOut() throws Exception {
        Upkeep.of(database, "none").round();
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on"));
        assertPending(false);

        database.run(
                PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"),
                Events.INSERT,
                "ALTER PUBLICATION outbox ADD TABLE outbox");
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "off"));

        assertPending(true);
    }

    private void assertPending(boolean expected) throws SQLException {
        assertThat(database.one("SELECT outbox_slots_behind(NULL)").contains("changed publication"))
                .as("for retention")
                .isEqualTo(expected);
        try (Connection monitor = database.connect("outbox_monitor")) {
            long compared = new ComparisonMark(monitor, "outbox")
                    .read(List.of(OUTBOX))
                    .before()
                    .orElseThrow();
            String publication = database.one("SELECT publication_name FROM outbox_slot");
            assertThat(PublicationChange.read(monitor, publication, List.of(OUTBOX))
                                    .last()
                            >= compared)
                    .as("for the tools")
                    .isEqualTo(expected);
        }
    }
}
