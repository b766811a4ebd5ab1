package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.operations.recovery.listing.ListWriter;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A record vouches for a row with a generated id only if it can be that row's. */
@Tag("ci")
class SequenceIdsIT extends AuditedDatabase {
    private static final String INSERT =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', 'a', 'new')";

    @ParameterizedTest
    @CsvSource(textBlock = """
            # time column, record's key, value, its age in seconds, known failover, reused
            timestamptz, a, new,     0,     false, false
            timestamptz, b, new,     0.1,   false, true
            timestamptz, a, old,     0.1,   false, true
            # A slow clock, and an updated payload
            timestamptz, a, new,     0.1,   false, false
            timestamptz, a, old,     0,     false, false
            # The same content, before a failover or the server's start
            timestamptz, a, new,     0.1,   true,  true
            timestamptz, a, new,     86400, false, true
            timestamptz, a, new,     0,     true,  false
            timestamp,   a, old,     0,     false, true
            text,        a, old,     0,     false, true
            text,        a, '"new"', 86400, true,  false
            """)
    void aRecoveryReplaysAndNamesAReusedId(
            String time, String key, String value, double age, boolean failover, boolean reused) throws Exception {
        create(time);
        Instant before = Instant.now();
        database.run(INSERT);
        kafka.publish(ORDERS, "1", key, value, age == 0 ? Instant.now() : before.minusMillis((long) (age * 1000)));
        Optional<Rewind> rewind =
                Optional.of(new Rewind(before.minusSeconds(1), true)).filter(known -> failover);

        try (Connection connection = database.connect()) {
            MissingEvents missing = missing(connection, rewind);
            connection.setAutoCommit(false);
            Selected selected = missing.selectCompared();

            assertThat(selected.rows().size()).isEqualTo(reused ? 1 : 0);
            assertThat(selected.account().reused().ranges()).isEqualTo(reused ? List.of("1") : List.of());
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # time column, a change to the row, rewind, unproven
            text,        payload = 'new',        failover, 0
            text,        payload = NULL,         failover, 1
            timestamp,   payload = NULL,         failover, 1
            timestamptz, payload = NULL,         failover, 0
            text,        event_type = 'Other',   failover, 1
            text,        headers = '{"a": "b"}', failover, 1
            text,        payload = NULL,         possible, 1
            text,        payload = NULL,         none,     0
            """)
    void aRecordThatNeitherTimeNorContentTiesToItsRowIsNoEvidence(
            String time, String change, String history, int unproven) throws Exception {
        create(time);
        Map<String, Rewind> rewinds =
                Map.of("failover", new Rewind(Instant.now().minusSeconds(1), false), "possible", Rewind.POSSIBLE);
        database.run(
                "ALTER TABLE outbox ADD event_type text, ADD headers jsonb", INSERT, "UPDATE outbox SET " + change);
        kafka.publish(ORDERS, "1", "a", "new", Instant.now());

        try (Connection connection = database.connect()) {
            MissingEvents missing = missing(connection, Optional.ofNullable(rewinds.get(history)));
            connection.setAutoCommit(false);
            Selected selected = missing.selectCompared();

            assertThat(selected.rows().size()).isEqualTo(unproven);
            assertThat(selected.account().unproven()).isEqualTo(unproven);
        }
    }

    @Test
    void aRecordThatWasReadBeforeItsRowExistedIsAnotherRows() throws Exception {
        create("text");
        database.run(INSERT);
        for (String id : List.of("1", "2", "3")) {
            kafka.publish(ORDERS, id, "a", "new", Instant.now());
        }

        try (Connection connection = database.connect()) {
            MissingEvents missing = missing(connection, Optional.empty());
            database.run(INSERT, INSERT);
            Selected selected = missing.selectNew(missing.readNewRows());

            assertThat(selected.rows().size()).isEqualTo(2);
            assertThat(selected.account().reused().ranges()).containsExactly("2-3");
        }
    }

    @Test
    void aDeliveredEventFollowsAGapByItsIdEvenIfItsTransactionBeganEarlier() throws Exception {
        create("timestamptz");
        database.run(
                INSERT, INSERT, INSERT, "UPDATE outbox SET created_at = created_at - interval '1 second' WHERE id > 1");
        kafka.publish(ORDERS, List.of("2", "3"));

        try (Connection connection = database.connect()) {
            MissingEvents missing = missing(connection, Optional.empty());
            connection.setAutoCommit(false);

            assertThat(missing.selectCompared().duplicates()).isEqualTo(2);
        }
    }

    @Test
    void theAuditReportsTheRowUntilItsOwnRecordArrives() throws Exception {
        create("timestamptz");
        database.apply(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "57_audit.sql"));
        database.run(
                "GRANT SELECT (id, aggregate_type, aggregate_id, created_at, xmin) ON outbox TO outbox_monitor",
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        audit = newAudit(Long.MAX_VALUE);
        round();
        kafka.publish(ORDERS, "1", "b", "old", Instant.now().minusSeconds(1));
        database.run(INSERT);

        assertThat(missing()).containsExactly("1");
        kafka.publish(ORDERS, "1", "a", "new", Instant.now());
        assertThat(missing()).isEmpty();
    }

    @Test
    void anInterruptedRecoveryKeepsAReusedIdThatOnlyItsOffsetRevealed() throws Exception {
        create("timestamptz");
        Instant failover = Instant.now().minusMillis(100);
        kafka.publish(ORDERS, "1", "a", "new", failover);
        database.run(INSERT);

        try (Connection connection = database.connect()) {
            MissingEvents first = missing(connection, Optional.of(new Rewind(failover, true)));
            connection.setAutoCommit(false);
            new ListWriter(connection, first.scope().outbox(), "outbox", "outbox")
                    .append(first.selectCompared().rows(), new ProgressLog(new PrintWriter(Writer.nullWriter())));
            connection.setAutoCommit(true);
            MissingEvents second = missing(connection, Optional.empty());
            connection.setAutoCommit(false);

            assertThat(second.selectCompared().rows().size()).isOne();
        }
    }

    private void create(String time) throws SQLException {
        // A record that is a moment older than its row must still follow the server's start.
        database.run(
                "SELECT pg_sleep_until(pg_postmaster_start_time() + interval '2 seconds')",
                "CREATE TABLE outbox (id bigserial PRIMARY KEY, aggregate_type text, aggregate_id text, payload text, created_at "
                        + time + " DEFAULT now())",
                "CREATE PUBLICATION outbox FOR TABLE outbox");
    }

    private MissingEvents missing(Connection connection, Optional<Rewind> rewind) throws Exception {
        Optional<UnfinishedList> list = UnfinishedList.find(connection, List.of(TableName.OUTBOX), "outbox");
        return kafka.selection(connection, connector, new PriorEvidence(true, list, Optional.empty(), rewind))
                .compare(Optional.empty())
                .missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.MANUAL));
    }
}
