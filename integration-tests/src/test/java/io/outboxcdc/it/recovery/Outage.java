package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline of its own, whose stopped connectors have lost their slots with {@link #BACKLOG} events. */
final class Outage implements AutoCloseable {
    static final int DELIVERED = 20;
    static final int BACKLOG = 500;
    static final int BEFORE_GATE = 200;

    /** Holds the task inside its list while the table {@code gate} has a row, which also survives a crash. */
    private static final String GATE = """
            CREATE TABLE gate AS SELECT;
            ALTER FUNCTION outbox_recovery_rows RENAME TO rows_after_gate;
            CREATE FUNCTION outbox_cdc.outbox_recovery_rows(uuid, bigint, int, bigint) RETURNS TABLE (target int, xact bigint, commit_micros bigint, fields text[])
            LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
                WHILE $2 >= %s AND EXISTS (TABLE gate) LOOP
                    PERFORM pg_sleep(0.1);
                END LOOP;
                RETURN QUERY SELECT * FROM outbox_cdc.rows_after_gate($1, $2, 100, $4);
            END $$""".formatted(BEFORE_GATE);

    final RepairPipeline pipeline;
    final OutboxTable database;
    final SequencedEvents events;
    final ConnectClient connect;

    Outage(LocalStack stack, String name, Layout layout, Map<String, String> settings) throws Exception {
        pipeline = new RepairPipeline(stack, name, layout, settings);
        database = new OutboxTable(pipeline.address);
        connect = stack.connect();
        events = new SequencedEvents(stack, pipeline.address, name + ".event.order", 10, 240);
        events.write(DELIVERED);
        events.awaitArrived(DELIVERED, RepairPipeline.SOON);
        loseSlots();
        events.write(BACKLOG);
    }

    void loseSlots() throws SQLException {
        for (Shard shard : pipeline.shards) {
            connect.stop(shard.connector(pipeline.name));
            await().atMost(RepairPipeline.SOON).until(() -> !database.slotIsRead(shard.slot()));
            database.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '"
                    + shard.slot() + "'");
        }
    }

    /** Returns how the events were replayed. */
    String recover() throws IOException {
        return pipeline.run(command()).expect(0).json().path("method").asText();
    }

    private String command() {
        // Nothing protects the rows of a team's own table from its cleanup job.
        return "slot recover" + (pipeline.layout == Layout.OWN_TABLE ? " --accept-loss" : "");
    }

    void interruptAt(String step) throws IOException {
        pipeline.run(command(), pipeline.name, Optional.of(step)).expect(-1);
    }

    /** Recovers until Kafka has {@link #BEFORE_GATE} listed events and their offset. */
    void recoverUpToGate() throws Exception {
        interruptAt("Resuming");
        closeGate();
        connect.resume(pipeline.name);
        awaitGate();
    }

    private void closeGate() throws SQLException {
        database.execute(GATE);
    }

    private void awaitGate() {
        await().atMost(RepairPipeline.SOON).until(() -> {
            pipeline.assertNoTaskFailed();
            return ConnectCalls.offsets(connect, pipeline.name)
                    .orElse("")
                    .contains("\"outbox_list_published\":" + BEFORE_GATE);
        });
    }

    void openGate() throws SQLException {
        database.execute("DELETE FROM gate");
    }

    void awaitFailure(String code) {
        await().atMost(RepairPipeline.SOON)
                .untilAsserted(() ->
                        assertThat(connect.status(pipeline.name).toString()).contains("FAILED", code));
    }

    boolean retentionWaits() throws SQLException {
        return database.text("SELECT outbox_slots_behind(NULL) IS NOT NULL").equals("t");
    }

    @Override
    public void close() throws SQLException {
        events.close();
        loseSlots();
        pipeline.shards.forEach(shard -> connect.delete(shard.connector(pipeline.name)));
        pipeline.close();
    }
}
