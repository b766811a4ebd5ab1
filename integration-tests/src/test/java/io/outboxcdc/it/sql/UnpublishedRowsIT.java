package io.outboxcdc.it.sql;

import io.outboxcdc.stack.sql.OutboxSql;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A slot confirms past rows that its publication leaves out. Upkeep knows that they are owed, also without a monitor. */
class UnpublishedRowsIT extends EachPostgresVersion {

    private static final String OWES = "SELECT owes_events FROM outbox_slot";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none | ALTER PUBLICATION outbox SET (publish = 'update')
            none | ALTER PUBLICATION outbox DROP TABLE outbox
            none | DROP PUBLICATION outbox
            day  | ALTER PUBLICATION outbox SET TABLE outbox; ALTER PUBLICATION outbox SET (publish_via_partition_root = false)
            """)
    void aPublicationThatLeavesRowsOutIsNoticedAtTheFirstLookAndRemembered(String partitionBy, String fault)
            throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        if (!partitionBy.equals("none")) {
            upkeep.pastPartition(30);
        }
        database.run(fault, Events.INSERT);

        upkeep.round();
        database.apply(OutboxSql.inFolder(TestDatabase.SCRIPTS).with("outbox.partition_by", partitionBy));
        upkeep.round();

        assertThat(database.one(OWES)).isEqualTo("t");
    }

    @Test
    void aPublicationOfAllTablesLeavesNothingOut() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        database.run(
                "CREATE PUBLICATION everything FOR ALL TABLES WITH (publish = 'insert')",
                "UPDATE outbox_slot SET publication_name = 'everything'");

        upkeep.round();

        assertThat(database.one(OWES)).isEqualTo("f");
    }

    @Test
    void otherColumnsDoNotHideThatTheOutboxWasTakenOutBeforeTheNextRound() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        upkeep.round();

        database.apply(OutboxSql.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on"));
        database.run("ALTER PUBLICATION outbox DROP TABLE outbox", Events.INSERT);
        database.apply();
        upkeep.round();

        assertThat(database.one(OWES)).isEqualTo("t");
    }
}
