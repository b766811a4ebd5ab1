package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** An unattended recovery does not publish delivered history again. */
@Tag("full")
class RecoveryHistoryIT extends WatchedRecovery {
    @BeforeAll
    static void deployWithAFilter() {
        deploy(Map.of(
                "transforms",
                "outbox,drop",
                "transforms.drop.type",
                "org.apache.kafka.connect.transforms.Filter",
                "transforms.drop.predicate",
                "internal",
                "predicates",
                "internal",
                "predicates.internal.type",
                "org.apache.kafka.connect.transforms.predicates.HasHeaderKey",
                "predicates.internal.name",
                "internal"));
    }

    @Test
    void aFilteredRowIsNotAGap() throws Exception {
        OutboxRow row = OutboxRow.of("filtered");
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox"));
        outbox.insert(row.headers("{\"internal\": \"yes\"}"));
        List<UUID> expected = deliverHistory(row);
        expected.add(loseSlotWith(row));

        watch().awaitLine("RECOVERED", SOON);

        expected.add(delivered(row));
        assertThat(topics.idsOf("outbox.event.filtered")).isEqualTo(expected);
    }

    @Test
    void aRowOlderThanTheSlotWaitsForAnOperatorWhoCanLeaveItOut() throws Exception {
        OutboxRow row = OutboxRow.of("older");
        delivered(OutboxRow.of("started"));
        dropSlot(NAME, NAME);
        pipeline.stack().connect().deleteOffsets(NAME);
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox; DELETE FROM outbox_slot"));
        outbox.insert(row);
        try (Connection connection = pipeline.stack().postgres().connect()) {
            SqlScripts.bundled().with("outbox.existing_rows", "delivered").applyTo(connection);
        }
        pipeline.stack().connect().resume(NAME);
        List<UUID> expected = deliverHistory(row);
        expected.add(loseSlotWith(row));

        Outboxctl service = watch();
        service.awaitLine("WAITING.*--since=.* 200 ", SOON);
        assertThat(outbox.text("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        stopService();
        // The filter leaves the verification undecided about the row that is left out.
        run(4, "slot recover --yes " + service.output().replaceFirst("(?s).*(--since=\\S+ --accept-loss).*", "$1"));

        expected.add(delivered(row));
        assertThat(topics.idsOf("outbox.event.older")).isEqualTo(expected);
    }

    @Test
    void aReceiptOfAnotherConnectorOrKafkaClusterWaitsForAnOperatorAndAMissingOneDoesNot() throws Exception {
        OutboxRow row = OutboxRow.of("copied");
        outbox.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox"));
        UUID before = delivered(row);
        UUID missing = loseSlotWith(row);
        outbox.execute("UPDATE outbox_slot SET receipt = receipt || '{\"connector\": \"production\"}'");

        Outboxctl service = watch();
        service.awaitLine("WAITING.*production", SOON);
        outbox.execute(
                "UPDATE outbox_slot SET receipt = receipt || '{\"connector\": \"outbox\", \"cluster\": \"elsewhere\"}'");
        service.awaitLine("WAITING.*elsewhere", SOON);
        assertThat(topics.idsOf("outbox.event.copied")).containsExactly(before);
        outbox.execute("UPDATE outbox_slot SET receipt = NULL");
        service.awaitLine("RECOVERED", SOON);

        UUID after = delivered(row);
        assertThat(topics.idsOf("outbox.event.copied")).containsExactly(before, missing, after);
        assertThat(service.output()).doesNotContain("HISTORY_DIVERGED");
    }

    private static List<UUID> deliverHistory(OutboxRow row) throws SQLException {
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT '%s', '%s', '{}' FROM generate_series(1, 199)"
                        .formatted(row.aggregateType(), row.aggregateId()));
        delivered(row);
        List<UUID> ids = new ArrayList<>(topics.idsOf("outbox.event." + row.aggregateType()));
        assertThat(ids).hasSize(200);
        return ids;
    }
}
