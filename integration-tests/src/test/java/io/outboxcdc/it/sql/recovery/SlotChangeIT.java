package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** After a change of {@code slot.name}, the task reads the new slot unless that would skip events of the former one. */
@Tag("full")
class SlotChangeIT extends EachPostgresVersion {

    private static final String CREATE = "SELECT pg_create_logical_replication_slot('next', 'pgoutput')";
    private static final String OTHER_WORK = "INSERT INTO business VALUES (1)";
    private static final String DRIVER = "connector_and_driver";

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        database.run("CREATE TABLE business (n int)", Events.INSERT);
        advance("outbox");
    }

    @ParameterizedTest
    @Tag("ci")
    @CsvSource({
        "lsn.flush.mode, connector",
        "lsn.flush.mode, connector_and_driver",
        "offset.mismatch.strategy, trust_greater_lsn"
    })
    void aLaterSlotIsRefusedWhileEventsWaitInTheFormerOne(String setting, String value) throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(OTHER_WORK, Events.INSERT, OTHER_WORK, CREATE);

        assertRefused(task().with(setting, value), offset);
        assertThat(task().with(setting, value).with("slot.name", "outbox").from(offset))
                .isEqualTo(offset.get("lsn_commit"));
    }

    @Test
    void anOffsetOfDebezium32DoesNotLetAnotherSlotLead() throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        offset.put("outbox_slot_may_lead", true);
        database.run(Events.INSERT, CREATE);

        assertRefused(task(), offset);
    }

    @ParameterizedTest
    @Tag("ci")
    @ValueSource(strings = {"connector", DRIVER})
    void aSlotThatWasCreatedAfterTheStopIsReadIfNoEventLiesBetween(String mode) throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(OTHER_WORK, CREATE, Events.INSERT);

        assertThat(task().with("lsn.flush.mode", mode).from(offset)).isEqualTo(position("next"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlotThatTheConnectorHasPassedOnAQuietOutboxIsRead(boolean confirmed) throws Exception {
        database.run(OTHER_WORK, CREATE, OTHER_WORK);
        Map<String, Object> offset = offsetAtKeepalive();
        if (confirmed) {
            database.run("SELECT pg_replication_slot_advance('outbox', '0/0'::pg_lsn + " + offset.get("lsn") + ")");
        }

        assertThat(task().from(offset)).isEqualTo(position("next"));
    }

    @Test
    void aCopyOfASlotThatItsDriverHasConfirmedIsRead() throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(OTHER_WORK);
        advance("outbox");
        database.run(Events.INSERT, "SELECT pg_copy_logical_replication_slot('outbox', 'next')");

        assertThat(task().with("lsn.flush.mode", DRIVER).from(offset)).isEqualTo(position("outbox"));
        assertThatThrownBy(() -> task().from(offset)).hasMessageStartingWith("OFFSET_GAP:");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogicalMessageCountsOnlyIfTheConnectorMayWantIt(boolean transactional) throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run("SELECT pg_logical_emit_message(" + transactional + ", 'outbox', '{}')", CREATE);

        assertRefused(task().with("message.prefix.include.list", "outbox"), offset);
        assertThat(task().from(offset)).isEqualTo(position("next"));
    }

    @Test
    void withoutTheFormerSlotALaterOneIsAGap() throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(Events.INSERT, "SELECT pg_drop_replication_slot('outbox')", CREATE);

        assertThatThrownBy(() -> task().with("lsn.flush.mode", DRIVER).from(offset))
                .hasMessageStartingWith("OFFSET_GAP:");
    }

    /** With a publication, PostgreSQL decodes no row that was written before it had the table. */
    @ParameterizedTest
    @ValueSource(strings = {"CREATE PUBLICATION later FOR TABLE outbox", "ALTER PUBLICATION empty ADD TABLE outbox"})
    void aNewPublicationCannotShowThatNoEventLiesBetween(String statement) throws Exception {
        database.run("CREATE PUBLICATION empty", "SELECT pg_drop_replication_slot('outbox')");
        database.run(CREATE.replace("next", "outbox"), "DELETE FROM outbox_slot");
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(Events.INSERT, statement, CREATE);
        TaskStart task = task().with("publication.name", statement.split(" ", -1)[2]);

        assertThatThrownBy(() -> task.from(offset)).hasMessageStartingWith("OFFSET_GAP:");
    }

    @Test
    void theTaskWaitsUntilTheFormerSlotIsReleased() throws Exception {
        Map<String, Object> offset = offsetAtKeepalive();
        database.run(OTHER_WORK, CREATE);

        try (Connection reader = database.replicate("outbox_cdc")) {
            TestDatabase.outboxStream(reader).start();

            assertThatThrownBy(() -> task().from(offset))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageStartingWith("SLOT_IN_USE:");
        }
        assertThat(task().from(offset)).isEqualTo(position("next"));
    }

    private TaskStart task() {
        return TaskStart.on(database).with("slot.name", "next");
    }

    /** What a task stores when it has read the slot {@code outbox} up to the end of the WAL, and found nothing. */
    private Map<String, Object> offsetAtKeepalive() throws SQLException {
        long end = number("SELECT pg_current_wal_flush_lsn() - '0/0'");
        return new HashMap<>(Map.of(
                "lsn",
                end,
                "lsn_commit",
                end,
                "ts_usec",
                number("SELECT (extract(epoch FROM now()) * 1000000)::bigint"),
                "outbox_quiet_since",
                position("outbox"),
                "outbox_quiet_positions",
                Long.toHexString(end),
                "outbox_slot_restart",
                number("SELECT restart_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = 'outbox'"),
                "outbox_slot",
                "outbox"));
    }

    private void advance(String slot) throws SQLException {
        database.run("SELECT pg_replication_slot_advance('" + slot + "', pg_current_wal_flush_lsn())");
    }

    private long position(String slot) throws SQLException {
        return number("SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = '" + slot + "'");
    }

    private long number(String query) throws SQLException {
        return Long.parseLong(database.one(query));
    }

    private static void assertRefused(TaskStart task, Map<String, ?> offset) {
        assertThatThrownBy(() -> task.from(offset))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("slot.name", "next", "slot outbox", "maintain.md#move-to-a-new-slot");
    }
}
