package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.operations.recovery.listing.ListWriter;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** The connector's role reads exactly the listed rows, in their order, on each PostgreSQL version. */
@Tag("ci")
class RecoveryListIT extends EachPostgresVersion {
    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', n, '{}' FROM generate_series(1, %s) n";

    @Test
    void rowsKeepTheirOrderAcrossPagesAndBatches() throws Exception {
        database.apply();
        database.run(WRITE.formatted(10_003));
        ListPosition list = listAll();
        database.run(WRITE.formatted(1));

        assertThat(list.events()).isEqualTo(10_003);
        assertThat(aggregates(list, 9_998, 1_000_000)).containsExactly("9999", "10000");
        assertThat(aggregates(list, 10_000, 1_000_000)).containsExactly("10001", "10002", "10003");
        assertThat(aggregates(list, 5, 1)).containsExactly("6");
    }

    @Test
    void rowsThatShareAnIdAreFoundAfterTheirPartitionIsDetached() throws Exception {
        database.apply(SqlScripts.bundled().with("outbox.partition_by", "day"));
        database.run(
                WRITE.formatted(1),
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT id, 'order', 'retried', '{}' FROM outbox");
        ListPosition list = listAll();

        database.run(
                "ALTER TABLE outbox DETACH PARTITION " + database.one("SELECT tableoid::regclass FROM outbox LIMIT 1"));

        assertThat(aggregates(list, 0, 1_000_000)).containsExactly("1", "retried");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bigserial",
                "char(40) DEFAULT md5(random()::text)",
                "varchar(40) DEFAULT random()",
                "bytea DEFAULT uuid_send(gen_random_uuid())"
            })
    void anOwnTableHasAnyCommonIdAndPublishesNoList(String id) throws Exception {
        database.apply(SqlScripts.bundled().only("10_roles.sql"));
        database.run(
                "CREATE TABLE outbox (id " + id
                        + " PRIMARY KEY, unsent int GENERATED ALWAYS AS (1) STORED, aggregate_type text, aggregate_id text,"
                        + " payload json, created_at timestamp DEFAULT now())",
                "CREATE PUBLICATION outbox FOR ALL TABLES",
                WRITE.formatted(2));

        assertThat(aggregates(listAll(), 0, 1_000_000)).containsExactly("1", "2");
        assertThat(database.query("SELECT tablename FROM pg_publication_tables"))
                .containsExactly("outbox");
    }

    @Test
    void uninstallingRemovesTheListsObjects() throws Exception {
        database.apply();
        listAll();

        database.apply(SqlScripts.migrations().only("migrations/uninstall.sql"));

        assertThat(
                        database.query(
                                "SELECT relname FROM pg_class WHERE relname ~ 'outbox_recovery' UNION SELECT proname FROM pg_proc WHERE proname ~ 'outbox_recovery'"))
                .isEmpty();
    }

    private ListPosition listAll() throws SQLException {
        OutboxTables tables =
                OutboxTables.of(Optional.of(Pipeline.of(ConnectorVariant.shipped("outbox-connector.json"))));
        try (Connection connection = database.connect()) {
            ReplayQueue rows = ReplayQueue.ofSession(connection, tables.selected(connection), "listed_row");
            rows.select(order -> "true");
            assertThat(new ListSupport(connection, tables).obstacle(rows)).isEmpty();
            ListWriter list = new ListWriter(connection, tables, "outbox", "outbox");
            list.append(rows, new ProgressLog(new PrintWriter(Writer.nullWriter())));
            return list.complete(Lsn.parse("0/1"));
        }
    }

    private List<String> aggregates(ListPosition list, long published, long maxBytes) throws SQLException {
        return database.queryAs(
                "outbox_cdc",
                "SELECT fields[3] FROM outbox_recovery_rows('%s', %s, 100, %s)"
                        .formatted(list.id(), published, maxBytes));
    }
}
