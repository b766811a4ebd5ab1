package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

import static io.outboxcdc.it.sql.fixture.Recovery.recover;
import static io.outboxcdc.it.sql.fixture.Recovery.recoverByHand;
import static io.outboxcdc.it.sql.fixture.Recovery.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Replays rows that share an id, and rows of a partition that was detached before the outbox was altered. */
@Tag("full")
class RedeliveryOfOddRowsIT extends EachPostgresVersion {

    private static final UUID RETRIED = UUID.randomUUID();
    private static final String NOW = "clock_timestamp()";
    private static final String FORMERLY =
            "date_trunc('day', now() - interval '30 days', 'UTC') + (clock_timestamp() - pg_postmaster_start_time())";
    private static final Instant LONG_AGO = Instant.EPOCH;

    /** So many of the five rows lie in a partition that is taken off. */
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "2, false", "4, false", "0, true", "1, true", "2, true", "4, true"})
    void aWritersRetryIsReplayedInItsPlaceAndSoIsItsFirstTry(int takenOff, boolean byHand, @TempDir Path folder)
            throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        UUID[] ids = {UUID.randomUUID(), RETRIED, UUID.randomUUID(), RETRIED, UUID.randomUUID()};
        for (int row = 0; row < ids.length; row++) {
            write(ids[row], row, row < takenOff ? FORMERLY : NOW);
        }
        upkeep.round();
        assertThat(upkeep.isAttached(partition)).isFalse();

        for (int time = 0; time < 2; time++) {
            if (byHand) {
                recoverByHand(database, folder);
            } else {
                recover(database, LONG_AGO);
            }

            assertThat(sent(database)).containsExactly("key-0", "key-1", "key-2", "key-3", "key-4");
        }
    }

    @Test
    void anOlderRowWithTheIdOfOneThatIsReplayedStays() throws Exception {
        Upkeep.of(database, "day").pastPartition(30);
        write(RETRIED, 1, FORMERLY);
        write(RETRIED, 2, NOW);

        recover(database, Instant.now().minus(Duration.ofHours(1)));

        assertThat(sent(database)).containsExactly("key-2");
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"bigint|null", "bigint NOT NULL DEFAULT 7|7", "text DEFAULT 'why?'|why?", "tenant|main"})
    void aColumnThatWasAddedSinceHasItsDefault(String definition, String expected) throws Exception {
        takeOffOneEvent();
        database.run(
                "CREATE DOMAIN tenant AS text NOT NULL DEFAULT 'main'",
                "ALTER TABLE outbox ADD COLUMN own " + definition);

        assertThat(recover(database, LONG_AGO)).isEqualTo(1);

        assertThat(database.query("SELECT coalesce(own::text, 'null') FROM outbox"))
                .containsExactly(expected);
    }

    @Test
    void aColumnThatWasAddedSinceAndNeedsAValueIsNamedAndNoEventIsPassedOver() throws Exception {
        String partition = takeOffOneEvent();
        write(UUID.randomUUID(), 2, NOW);
        database.run(
                "ALTER TABLE outbox ADD COLUMN own bigint NOT NULL DEFAULT 7",
                "ALTER TABLE outbox ALTER COLUMN own DROP DEFAULT");

        assertThatThrownBy(() -> recover(database, LONG_AGO)).hasMessageContainingAll(partition, "own", "ADD COLUMN");

        database.run("ALTER TABLE " + partition + " ADD COLUMN own bigint DEFAULT 7");
        recover(database, LONG_AGO);
        assertThat(sent(database)).containsExactly("key-1", "key-2");
    }

    @Test
    void anEventWithANullThatIsRefusedByNowStaysAndStopsNoOther() throws Exception {
        String partition = takeOffOneEvent();
        write(UUID.randomUUID(), 2, NOW);
        database.run(
                "ALTER TABLE " + partition + " ADD COLUMN own bigint",
                "ALTER TABLE outbox ADD COLUMN own bigint NOT NULL DEFAULT 7");

        recover(database, LONG_AGO);

        assertThat(sent(database)).containsExactly("key-2");
        assertThat(database.one("SELECT count(*) FROM " + partition)).isEqualTo("1");
    }

    @Test
    void aColumnThatWasDroppedSinceIsLeftOut() throws Exception {
        String partition = takeOffOneEvent();
        database.run("ALTER TABLE " + partition + " ADD COLUMN former bigint");

        assertThat(recover(database, LONG_AGO)).isEqualTo(1);
    }

    @Test
    void aColumnThatMayHaveBeenRenamedSinceIsNamedWhereItsValuesWouldBeLost() throws Exception {
        String partition = takeOffOneEvent();
        database.run(
                "ALTER TABLE " + partition + " ADD COLUMN former bigint DEFAULT 7",
                "ALTER TABLE outbox ADD COLUMN own bigint");

        assertThat(recover(database, Instant.now().minus(Duration.ofHours(1)))).isZero();
        assertThatThrownBy(() -> recover(database, LONG_AGO))
                .hasMessageContainingAll(partition, "former", "own", "RENAME COLUMN");

        database.run("ALTER TABLE " + partition + " RENAME COLUMN former TO own");
        recover(database, LONG_AGO);
        assertThat(database.query("SELECT own FROM outbox")).containsExactly("7");
    }

    private String takeOffOneEvent() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        String partition = upkeep.pastPartition(30);
        write(UUID.randomUUID(), 1, FORMERLY);
        upkeep.round();
        assertThat(upkeep.isAttached(partition)).isFalse();
        return partition;
    }

    private void write(UUID id, int mark, String time) throws SQLException {
        database.run("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload, created_at)"
                + " VALUES ('%s', 'Order', '7', '\"key-%d\"', %s)".formatted(id, mark, time));
    }
}
