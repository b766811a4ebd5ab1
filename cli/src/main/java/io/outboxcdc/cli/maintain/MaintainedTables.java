package io.outboxcdc.cli.maintain;

import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the outboxes to maintain when {@code --table} names none. */
record MaintainedTables(Connection connection, PipelineArguments arguments, Consumer<String> warning) {
    /** The connector's tables that our scripts installed, or all its tables if the scripts installed none. */
    List<TableName> of(Optional<Pipeline> connector) throws SQLException {
        List<TableName> routed = OutboxTables.of(connector).routed(connection);
        if (routed.isEmpty()) {
            return shippedOrFail("The connector routes no table of this database. Check --jdbc-url and --connector.");
        }
        List<TableName> installed = installed(routed);
        if (installed.isEmpty()) {
            return routed;
        }
        routed.stream()
                .filter(table -> !installed.contains(table))
                .forEach(table ->
                        warning.accept("skipping " + table.unquoted() + ", which has no maintenance functions."));
        return installed;
    }

    /**
     * Finds the tables through the publication that {@code init} names after the connector, because writers need new partitions
     * even while Connect is down.
     */
    List<TableName> withoutConnect(String failure) throws SQLException {
        List<String> slot =
                arguments.connectorName().flatMap(SlotNames::usualSlot).stream().toList();
        for (String publication : new ShardReader(connection).slots(slot)) {
            List<TableName> installed = installed(new CatalogReader(connection).publishedTables(publication));
            if (!installed.isEmpty()) {
                warning.accept("taking the tables from publication " + publication + ": " + installed + ". " + failure);
                return installed;
            }
        }
        return shippedOrFail(failure);
    }

    private List<TableName> shippedOrFail(String problem) {
        if (!arguments.isDefault()) {
            throw new CommandFailure(problem + " Nothing was maintained. To name the outbox, pass --table.");
        }
        warning.accept("assuming " + TableName.OUTBOX.unquoted() + ". " + problem);
        return List.of(TableName.OUTBOX);
    }

    private List<TableName> installed(List<TableName> tables) throws SQLException {
        List<TableName> installed = new ArrayList<>();
        for (TableName table : tables) {
            if (OutboxTables.hasMaintenance(connection, table)) {
                installed.add(table);
            }
        }
        return installed;
    }
}
