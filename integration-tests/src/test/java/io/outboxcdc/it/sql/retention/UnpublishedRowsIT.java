package io.outboxcdc.it.sql.retention;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** A slot confirms past rows that its publication leaves out. Upkeep knows that they are owed, also without a monitor. */
@Tag("ci")
class UnpublishedRowsIT extends EachPostgresVersion {

    private static final String OWES = "SELECT owes_events FROM outbox_slot";

    static Stream<Arguments> faults() {
        return Stream.of(
                arguments("none", "ALTER PUBLICATION outbox SET (publish = 'update')"),
                arguments("none", "ALTER PUBLICATION outbox DROP TABLE outbox"),
                arguments("none", PublicationGuard.dropAnyway("outbox")),
                arguments(
                        "day",
                        "ALTER PUBLICATION outbox SET TABLE outbox;"
                                + " ALTER PUBLICATION outbox SET (publish_via_partition_root = false)"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aPublicationThatOmitsRowsIsDetectedAtOnceAndRemembered(String partitionBy, String fault) throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        if (!partitionBy.equals("none")) {
            upkeep.pastPartition(30);
        }
        database.run(fault, Events.INSERT);

        upkeep.round();
        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.partition_by", partitionBy));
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
    @Tag("smoke")
    void otherColumnsDoNotHideThatTheOutboxWasTakenOutBeforeTheNextRound() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "none");
        upkeep.round();

        database.apply(SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.publish_created_at", "on"));
        database.run("ALTER PUBLICATION outbox DROP TABLE outbox", Events.INSERT);
        database.apply();
        upkeep.round();

        assertThat(database.one(OWES)).isEqualTo("t");
    }
}
