package io.outboxcdc.it.stored.recorder;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.SqlDatabase;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.stored.recorder.Recording.JSON;
import static org.awaitility.Awaitility.await;

/** What a task finds in PostgreSQL when it starts, and where it then reads. The slot's publication has the slot's name. */
public record Restart(SqlDatabase database, String slot) {

    private static final String SERVER = """
            SELECT json_build_object(
                'systemId', system_identifier::text, 'timeline', timeline_id, 'end', pg_current_wal_flush_lsn() - '0/0',
                'startedAt', extract(epoch FROM pg_postmaster_start_time())::text,
                'nowMicros', (extract(epoch FROM now()) * 1000000)::bigint,
                'confirmed', confirmed_flush_lsn - '0/0', 'restart', restart_lsn - '0/0', 'decoded', total_txns > 0,
                'registration', (SELECT to_json(r) FROM outbox_slot r WHERE r.slot_name = '%1$s'))
            FROM pg_control_system(), pg_control_checkpoint(),
                pg_replication_slots LEFT JOIN pg_stat_replication_slots USING (slot_name)
            WHERE slot_name = '%1$s'""";

    /** The slot's messages that begin or end a transaction, or are outside one. */
    private static final String CONTENTS = """
            SELECT coalesce(json_agg(json_build_object('lsn', lsn - '0/0', 'data', encode(data, 'hex'))), '[]')
            FROM pg_logical_slot_peek_binary_changes('%1$s', NULL, NULL,
                'proto_version', '1', 'publication_names', '%1$s', 'messages', 'true')
            WHERE chr(get_byte(data, 0)) IN ('B', 'C', 'M')""";

    /** The task's probe starts at 0/0. */
    private static final String START = """
            SELECT max(substring(query FROM 'LOGICAL (\\w+/\\w+)')::pg_lsn - '0/0')
            FROM pg_replication_slots JOIN pg_stat_activity ON pid = active_pid WHERE slot_name = '%s'""";

    /** To be called once the task was told to stop. */
    public void awaitFreeSlot() {
        String active = "SELECT count(active_pid) FROM pg_replication_slots WHERE slot_name = '" + slot + "'";
        await().atMost(SOON).until(() -> database.number(active) == 0);
    }

    public ObjectNode facts() throws Exception {
        ObjectNode facts = JSON.createObjectNode();
        facts.set("server", JSON.readTree(database.text(SERVER.formatted(slot))));
        facts.set("slot", JSON.readTree(database.text(CONTENTS.formatted(slot))));
        return facts;
    }

    /** The position in the resumed task's {@code START_REPLICATION}. */
    public long awaitPosition() {
        return await().atMost(SOON).until(() -> database.number(START.formatted(slot)), position -> position > 0);
    }
}
