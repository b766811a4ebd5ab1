package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The sessions of the relay and of the connector's holds either see all rows or fail. */
@Tag("full")
class RowSecuritySessionsIT extends EachPostgresVersion {

    private static final String ENABLE = "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY";
    private static final String OPEN = "CREATE POLICY open ON outbox TO outbox_relay USING (true)";

    @BeforeEach
    void install() throws SQLException {
        database.install(SqlScripts.bundled().with("outbox.polling", "on"));
        database.run(Events.INSERT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE POLICY p ON outbox TO outbox_writer USING (true)",
                "CREATE POLICY p ON outbox USING (aggregate_id = current_setting('app.tenant', true))",
                "CREATE POLICY p ON outbox FOR SELECT USING (true)",
                OPEN + "; CREATE POLICY p ON outbox AS RESTRICTIVE USING (aggregate_id = 'other')",
                OPEN + "; ALTER TABLE outbox_kept_row ENABLE ROW LEVEL SECURITY"
            })
    void theRelayRefusesPoliciesThatCanHideRows(String policy) throws SQLException {
        database.run(ENABLE, policy);

        assertThatThrownBy(this::deleteAsRelay)
                .hasMessageContainingAll(
                        "TABLE_ROW_SECURITY",
                        policy.contains("kept_row") ? "outbox_cdc.outbox_kept_row" : "public.outbox",
                        "outbox_relay");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OPEN + "; CREATE POLICY p ON outbox AS RESTRICTIVE WITH CHECK (aggregate_id <> '')",
                "CREATE POLICY p ON outbox USING (true)",
                "ALTER ROLE outbox_relay BYPASSRLS",
                "GRANT outbox_owner TO outbox_relay"
            })
    void theRelayWorksIfItSeesAllRows(String policy) throws SQLException {
        database.run(ENABLE, policy);

        assertThat(deleteAsRelay()).isOne();
    }

    @Test
    void heldEventsThatBecomeHiddenFailTheTaskAndAreReleasedAfterTheFix() throws Exception {
        try (SimulatedWorker worker = new SimulatedWorker(database, "outbox", true)) {
            worker.restart();
            worker.wal.addAll(List.of(
                    new SimulatedWorker.Row("1", "order", "a", null),
                    new SimulatedWorker.Row("2", "order", "a", "{}")));
            worker.deliver();

            database.run(
                    "ALTER TABLE outbox_held ENABLE ROW LEVEL SECURITY",
                    "CREATE POLICY p ON outbox_held FOR INSERT WITH CHECK (true)");
            worker.wal.add(new SimulatedWorker.Row("1", "order", "a", "{}"));
            assertThatThrownBy(worker::deliver).hasMessageContainingAll("HOLD_TABLES_UNUSABLE", "row-level security");
            assertThatThrownBy(worker::restart).hasMessageContaining("TABLE_ROW_SECURITY");

            database.run("CREATE POLICY open ON outbox_held TO outbox_cdc USING (true)");
            worker.restart();
            await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                worker.deliver();
                assertThat(worker.ids("outbox.event.order")).containsExactly("1", "2");
            });
        }
    }

    /** Switches to the relay first, because it deletes nothing beside a connector. */
    private int deleteAsRelay() throws SQLException {
        database.run(
                "ALTER TABLE outbox ALTER published_at DROP DEFAULT",
                "GRANT DELETE ON outbox TO outbox_relay",
                "DELETE FROM outbox_slot");
        Database relay = new Database(database.url("outbox_relay"), "outbox_relay", "", TableName.OUTBOX);
        return new CleanUp(relay, Duration.ZERO, 10, 1_000_000).run();
    }
}
