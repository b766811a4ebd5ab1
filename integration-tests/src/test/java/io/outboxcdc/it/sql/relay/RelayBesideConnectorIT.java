package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.relay.database.CleanUp;
import io.outboxcdc.relay.database.ClusterRecord;
import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** The relay on an outbox that also has a slot, as around a cutover. */
@Tag("ci")
class RelayBesideConnectorIT extends EachPostgresVersion {

    private static final String TO_RELAY = "ALTER TABLE outbox ALTER published_at DROP DEFAULT";
    private static final String GRANT = "GRANT DELETE ON outbox TO outbox_relay";
    private static final String MAY_DELETE = "SELECT has_table_privilege('outbox_relay', 'outbox', 'DELETE')";
    private static final String RECEIPT =
            "UPDATE outbox_slot SET delivered_at = clock_timestamp(), receipt = '{\"cluster\": \"production\"}'";

    @BeforeEach
    void install() throws SQLException {
        database.apply(SqlScripts.bundled().with("outbox.polling", "on"));
    }

    @Test
    void theConnectorsRowsSurviveEvenIfTheRelayMayDelete() throws SQLException {
        database.run(GRANT, Events.INSERT);

        assertThat(cleanUp()).isZero();
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("1");
    }

    @Test
    void afterACutoverTheConnectorsRowsSurviveUntilItsSlotIsUnregistered() throws SQLException {
        database.run(Events.INSERT, TO_RELAY, GRANT, "SELECT pg_drop_replication_slot('outbox')");

        assertThat(cleanUp()).isZero();

        database.run("DELETE FROM outbox_slot");
        assertThat(cleanUp()).isOne();
    }

    @Test
    void theRelayMayDeleteOnlyWhileItIsThePublisher() throws SQLException {
        SqlScripts polling = SqlScripts.bundled().only("65_polling.sql");
        assertThat(database.one(MAY_DELETE)).isEqualTo("f");

        database.run(TO_RELAY);
        database.apply(polling);
        assertThat(database.one(MAY_DELETE)).isEqualTo("t");

        database.run("ALTER TABLE outbox ALTER published_at SET DEFAULT now()");
        database.apply(polling);
        assertThat(database.one(MAY_DELETE)).isEqualTo("f");
    }

    @Test
    void aRelayThatMayNotDeletePrintsTheGrant() throws SQLException {
        database.run(TO_RELAY, "DELETE FROM outbox_slot", Events.INSERT, "UPDATE outbox SET published_at = now()");

        String error = catchThrowableOfType(SQLException.class, this::cleanUp).toString();
        database.run(error.substring(error.indexOf("GRANT")));

        assertThat(cleanUp()).isOne();
    }

    @Test
    void theConnectorsReceiptDecidesTheClusterUntilAMoveIsRecorded() throws SQLException {
        database.run(RECEIPT);

        assertThat(claim("staging")).isEqualTo("production");

        try (Connection owner = database.connect()) {
            database.run(new ClusterRecord(new Statements(owner, TableName.OUTBOX)).moveTo("it's new"));
        }
        assertThat(claim("it's new")).isEqualTo("it's new");
        assertThat(claim("production")).isEqualTo("it's new");
    }

    @Test
    void theGuidesSwitchKeepsTheConnectorsClusterAndLetsTheRelayDelete() throws SQLException {
        List<String> steps = DocumentedSql.of("how-to/run-the-polling-relay.md", "Switch between polling and CDC");
        database.run("UPDATE outbox_shard SET kafka_cluster = 'former'", RECEIPT, Events.INSERT);

        database.run(steps.get(0), steps.get(3));

        assertThat(claim("staging")).isEqualTo("production");
        assertThat(cleanUp()).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE outbox_slot SET registered_at = delivered_at + interval '1 second'",
                "UPDATE outbox_slot SET receipt = '{\"cluster\": \"\"}'"
            })
    void withoutAUsableReceiptTheFirstRelayDecides(String change) throws SQLException {
        database.run(RECEIPT, change);

        assertThat(claim("first")).isEqualTo("first");
        assertThat(claim("second")).isEqualTo("first");
    }

    private String claim(String cluster) throws SQLException {
        try (Connection connection = relay().connect()) {
            return new ClusterRecord(new Statements(connection, TableName.OUTBOX)).claim(cluster);
        }
    }

    private int cleanUp() throws SQLException {
        return new CleanUp(relay(), Duration.ZERO, 10, 1_000_000).run();
    }

    private Database relay() {
        return new Database(database.url("outbox_relay"), "outbox_relay", "", TableName.OUTBOX);
    }
}
