package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.it.fixture.OperatedPipeline.SOON;
import static io.outboxcdc.pipeline.postgres.Sql.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Reading a slot writes no transaction to the server's disk, and reports only what was committed. */
@Tag("ci")
class SlotStreamIT extends EachPostgresVersion implements SlotStream.Listener {
    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', '%s', '{}' FROM generate_series(1, %s)";
    private static final String STATISTICS = "SELECT %s FROM pg_stat_replication_slots WHERE slot_name = 'outbox'";

    private final List<String> keys = new ArrayList<>();

    @BeforeEach
    void everyThousandRowsExceedTheMemoryForDecoding() throws SQLException {
        database.apply();
        database.run(
                "ALTER ROLE outbox_cdc SET logical_decoding_work_mem = '64kB'",
                "SET synchronous_commit = on",
                "CREATE TABLE other AS SELECT generate_series(1, 20000)");
    }

    @Test
    void countingTheEventsSpillsNothing() throws SQLException {
        database.run(WRITE.formatted("a", 3000), "DELETE FROM other");

        try (Connection connection = database.connect("outbox_cdc")) {
            LossEstimator estimator = new LossEstimator(connection, database.address("outbox_cdc"), "outbox");
            assertThat(estimator
                            .of(new SlotDatabase(connection, "outbox").read(Optional.empty()), new SlotOperation.Drop())
                            .count())
                    .hasValueSatisfying(count -> assertThat(count.events()).isEqualTo(3000));
        }

        await().atMost(SOON).until(() -> database.one(STATISTICS.formatted("total_txns > 0")), "t"::equals);
        assertThat(database.one(STATISTICS.formatted("spill_bytes"))).isEqualTo("0");
    }

    @Test
    void aLargeTransactionIsReportedAtItsCommitWithoutWhatItRolledBack() throws SQLException {
        try (Connection control = database.connect("outbox_cdc");
                Connection open = database.connect();
                SlotStream stream = SlotStream.open(database.address("outbox_cdc"), control, "outbox", "outbox")) {
            execute(open, "BEGIN; " + WRITE.formatted("open", 1000));
            database.run(
                    "BEGIN; " + WRITE.formatted("aborted", 1000) + "; ROLLBACK",
                    "BEGIN; " + WRITE.formatted("first", 1000),
                    "SAVEPOINT outer_step; " + WRITE.formatted("undone", 1000),
                    "SAVEPOINT inner_step; " + WRITE.formatted("nested", 1000) + "; RELEASE inner_step");
            stream.readToEnd(this);
            assertThat(keys).isEmpty();

            database.run(
                    "ROLLBACK TO outer_step; " + WRITE.formatted("second", 1000) + "; COMMIT",
                    WRITE.formatted("small", 1));
            stream.readToEnd(this);
            assertThat(keys).hasSize(2001);

            execute(open, "COMMIT");
            stream.readToEnd(this);
        }

        assertThat(keys).hasSize(3001);
        assertThat(keys.stream().distinct()).containsExactly("first", "second", "small", "open");
        assertThat(database.one("SELECT active FROM pg_replication_slots WHERE slot_name = 'outbox'"))
                .isEqualTo("f");
    }

    @Override
    public Optional<String> idColumn(TableName table) {
        return Optional.of("aggregate_id");
    }

    @Override
    public void changed(SlotStream.Change change, long transaction) {
        keys.add(change.text());
    }
}
