package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import org.awaitility.Awaitility;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Delivered events that precede a sequence, and whose records have expired. The model does not know them, so a recovery that repeats
 * one fails the comparison. The topic then also looks as if it could have expired any of the sequence's own events.
 */
record RepairHistory(RepairPipeline pipeline) {
    private static final int EVENTS = 20;

    void writeAndExpire() throws Exception {
        deleteRows("true");
        pipeline.execute(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT gen_random_uuid(), 'order', 'old' || n, '0' FROM generate_series(1, ?) n",
                EVENTS);
        for (Shard shard : pipeline.shards) {
            ExpiredRecords.awaitPassed(
                    pipeline.stack, pipeline.address, shard.connector(pipeline.name), shard.filter());
        }
        Awaitility.await()
                .atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .until(() -> pipeline.records().size() == EVENTS);
        pipeline.records().clear();
        ExpiredRecords.purge(pipeline.stack, pipeline.name + ".event.order");
    }

    /** Only after a step that voids the offset's evidence may the command ask. It then gets an outbox without the history. */
    CommandResult recover(String command, String connector, Optional<String> interruptAt, List<String> steps)
            throws IOException, SQLException {
        CommandResult result = pipeline.run(command, connector, interruptAt);
        if (result.exitCode() != 1 || !result.text().contains("--removed-records=skip") || !lostItsEvidence(steps)) {
            return result;
        }
        deleteRows("aggregate_id LIKE 'old%'");
        return pipeline.run(command + " --removed-records=replay", connector, interruptAt);
    }

    /** Whether a step has changed the routing or the publication, or may have led to the reinsertion of an own table's rows. */
    private boolean lostItsEvidence(List<String> steps) {
        return steps.stream()
                .anyMatch(step -> step.equals("accept BAD_CAST")
                        || step.contains(pipeline.layout == Layout.OWN_TABLE ? "interrupted at" : "added column"));
    }

    private void deleteRows(String condition) throws SQLException {
        for (String table : Sql.texts(
                pipeline.database,
                "SELECT relname FROM pg_class WHERE relkind = 'r' AND relname ~ '^outbox(_[0-9].*)*$'")) {
            pipeline.execute("DELETE FROM " + table + " WHERE " + condition);
        }
    }
}
