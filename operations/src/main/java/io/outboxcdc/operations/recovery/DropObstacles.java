package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.operations.slot.SlotRegistry;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds what could lose or reorder an event if the slot were dropped now. These checks also cover the events that are written while
 * there is no slot. It asks only PostgreSQL, and decodes nothing.
 */
record DropObstacles(Connection connection, String slot) {

    /** Each obstacle completes the sentence "The slot cannot be dropped, because". */
    List<String> find() throws SQLException {
        RememberedConnector remembered = new RememberedConnector(connection, slot);
        Optional<Pipeline> known = remembered.read();
        if (known.isEmpty()) {
            return List.of(
                    "outbox_slot has no record of its connector. That needs the shipped table with the current schema, and one answer from Kafka Connect");
        }
        Pipeline pipeline = known.get();
        if (!pipeline.usesOutboxConnector()) {
            return List.of("connector.class is not OutboxConnector, and Debezium's class would skip the events");
        }
        if (pipeline.routers().isEmpty()
                || pipeline.publication().isEmpty()
                || !pipeline.slot().equals(Optional.of(slot))
                || !remembered.isReader()) {
            return List.of("nothing shows that the connector has read this slot");
        }
        return of(OutboxTables.of(known));
    }

    private List<String> of(OutboxTables outbox) throws SQLException {
        List<MappedTable> tables = outbox.selectedIfAny(connection);
        RecoveryRisks risks = new RecoveryRisks(connection, outbox.pipeline());
        List<String> obstacles = new ArrayList<>();
        for (MappedTable table : tables) {
            if (SlotRegistry.of(connection, slot, List.of(table.id())).read().isEmpty()) {
                obstacles.add("the cleanup of " + table.id().unquoted() + " would not wait for the replay");
            } else {
                new Deletions(connection, table.id()).look().ifPresent(obstacles::add);
            }
            // The remembered settings can be older than the application's first table-free event.
            String emit = table.id().related("emit").sql();
            if (Sql.isTrue(connection, "SELECT to_regproc(?) IS NOT NULL", emit)) {
                obstacles.add("the events of " + table.id().related("emit").unquoted() + " exist only in the WAL");
            }
        }
        obstacles.addAll(risks.possibleLosses(slot, tables, true));
        if (!obstacles.isEmpty()) {
            return obstacles;
        }
        obstacles.addAll(risks.blockers(slot, tables, true));
        if (RecoveryPreflight.choseSnapshots(outbox.pipeline())) {
            obstacles.add("the connector would take a snapshot afterwards");
        }
        new ReplayOrder(connection, outbox).findings(false).forEach(order -> obstacles.add(order.cause()));
        new ListSupport(connection, outbox)
                .obstacleForAnyLogin()
                .ifPresent(reason -> obstacles.add("a recovery would have to reinsert the rows: " + reason));
        return obstacles;
    }
}
