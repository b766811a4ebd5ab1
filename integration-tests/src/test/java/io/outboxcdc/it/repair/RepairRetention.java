package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairModel.SlotState;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Every row has expired. Which ones go depends on the slots' positions, so the model only says which must stay. */
record RepairRetention(RepairPipeline pipeline, RepairModel model, RepairAudit audit) {
    /** Backdates the current partition's record, seals it, and creates its successor. */
    static final String EXPIRE_PARTITION = """
            DELETE FROM outbox_partition WHERE dropped_at IS NOT NULL;
            UPDATE outbox_partition SET range_from = '2020-01-01', range_to = '2020-01-02' WHERE now() BETWEEN range_from AND range_to;
            SELECT outbox_detach_partition(closed) FROM outbox_close_partition();
            SELECT outbox_make_partitions()""";

    void run(boolean bySql) throws Exception {
        if (pipeline.layout == Layout.OWN_TABLE) {
            for (Event event : model.where(each -> !model.needsRow(each))) {
                pipeline.execute("DELETE FROM outbox WHERE id = ?", event.id);
            }
        } else {
            maintain(bySql);
        }
        List<String> ids = pipeline.rowIds();
        model.events.forEach(event -> event.hasRow = ids.contains(event.id.toString()));
        assertThat(model.where(event -> model.needsRow(event) && !event.hasRow))
                .as("deleted too early")
                .isEmpty();
    }

    private void maintain(boolean bySql) throws Exception {
        if (pipeline.layout == Layout.PARTITIONED
                && Sql.isTrue(pipeline.database, "outbox_slots_behind(NULL) IS NULL")
                && audit.catchUp()) {
            pipeline.execute(EXPIRE_PARTITION);
        }
        for (int round = 0; round < 2; round++) {
            for (Shard shard : pipeline.shards) {
                if (round > 0 && model.slots.get(shard.number() - 1) == SlotState.READ) {
                    pipeline.awaitConfirmed(shard);
                }
            }
            if (bySql) {
                pipeline.execute("CALL outbox_maintain()");
            } else if (RepairAudit.ENABLED) {
                pipeline.run("maintain").expect(0);
            } else {
                // With access to Kafka, the command would start an audit.
                Outboxctl.run(Map.of("JDBC_URL", pipeline.address.jdbcUrl()), "maintain")
                        .expect(0);
            }
        }
    }
}
