package io.outboxcdc.cli.maintain;

import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.client.upkeep.OutboxUpkeep;
import io.outboxcdc.client.upkeep.UpkeepStep;
import io.outboxcdc.delivery.audit.ChangedPublication;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.deadletter.KeptRows;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.MissingGrant;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;

/** Runs maintenance once. */
@Command(
        name = "maintain",
        description = {
            "Creates upcoming partitions and deletes expired events that every slot has confirmed. Run it every minute.",
            "Prints each change, and the reason for anything that was kept. It deletes only rows that it or the monitor has compared with Kafka, which needs access to Connect and Kafka."
        })
public final class MaintainCommand extends PipelineCommand {

    private static final String UNDEFINED_FUNCTION = "42883";
    private static final String UNDEFINED_TABLE = "42P01";
    private static final String UNDEFINED_SCHEMA = "3F000";

    private static final String LETTERS_UNREAD = "cannot read the dead letters, so rows that may have one are kept. ";

    /** The SQLSTATEs for missing maintenance objects, which is normal for the relay's outbox. */
    private static final Set<String> NOT_THERE = Set.of(UNDEFINED_FUNCTION, UNDEFINED_TABLE);

    @Mixin
    private PipelineArguments pipeline = new PipelineArguments(Access.READ);

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description =
                    "The outbox as schema.table, quoted as in SQL (default: all tables of the connector, or public.outbox).")
    private @Nullable String tableText;

    @Override
    public Integer call() throws InterruptedException {
        Optional<TableName> named = Optional.ofNullable(tableText).map(this::table);
        DatabaseAddress address = database.address();
        // A pooler would keep server-side prepared statements.
        try (Connection connection = address.connect(Map.of("prepareThreshold", "0"))) {
            MaintainedTables tables = new MaintainedTables(connection, pipeline, this::warn);
            Optional<Pipeline> connector;
            try {
                connector = named.isEmpty() || kafka.areGiven() ? pipeline.read() : Optional.empty();
            } catch (OperationException e) {
                List<TableName> outboxes = named.isPresent()
                        ? List.of(named.get())
                        : tables.withoutConnect(String.valueOf(e.getMessage()));
                if (kafka.areGiven()) {
                    warn(LETTERS_UNREAD + e.getMessage());
                }
                return maintain(connection, outboxes, Optional.empty(), false);
            }
            return maintain(
                    connection,
                    named.isPresent() ? List.of(named.get()) : tables.of(connector),
                    connector,
                    kafka.areGiven());
        } catch (SQLException e) {
            throw new CommandFailure(failure(named.map(TableName::unquoted).orElse("the outbox"), e), e);
        }
    }

    /** Maintains each table. A table that fails does not keep the others from getting their partitions. */
    private int maintain(
            Connection connection, List<TableName> outboxes, Optional<Pipeline> connector, boolean readsLetters)
            throws InterruptedException {
        Map<String, List<String>> steps = new LinkedHashMap<>();
        List<String> failures = new ArrayList<>();
        if (readsLetters && connector.isPresent()) {
            new ChangedPublication(connection, database.address(), kafka.client(), output.err())
                    .compare(connector.get());
        }
        Set<TableName> unaudited =
                new RetentionAudit(database.address(), kafka, this::warn).run(outboxes, connector, pipeline.isGiven());
        for (TableName outbox : outboxes) {
            String prefix = outboxes.size() > 1 ? outbox + ": " : "";
            try {
                if (readsLetters) {
                    readLetters(connection, outbox, connector);
                }
                List<String> done = round(connection, outbox, unaudited.contains(outbox)).stream()
                        .map(UpkeepStep::toString)
                        .toList();
                done.forEach(step -> output.text().println(prefix + step));
                steps.put(outbox.toString(), done);
            } catch (SQLException e) {
                failures.add(failure(outbox.toString(), e));
            }
        }
        output.put("steps", steps);
        if (!failures.isEmpty()) {
            throw new CommandFailure(String.join("\n", failures));
        }
        return output.finish("maintained", 0);
    }

    private String failure(String table, SQLException cause) {
        return "maintenance of " + table + " in " + database.address() + " failed: " + SqlErrors.firstLine(cause)
                + remedy(cause) + MissingGrant.of(database.address(), cause, false);
    }

    private void warn(String message) {
        output.err().println("warning: " + message);
    }

    /**
     * Protects the rows of dead letters from retention. A Kafka outage must not stop maintenance, because writers need new
     * partitions.
     */
    private void readLetters(Connection connection, TableName outbox, Optional<Pipeline> connector)
            throws SQLException {
        Properties client = kafka.client();
        try {
            Optional<KeptRows> kept = KeptRows.of(connection, outbox, connector);
            if (kept.isPresent()) {
                kept.get()
                        .update(
                                client,
                                connector
                                        .map(EventTopics::of)
                                        .orElseGet(EventTopics::shipped)
                                        .deadLetters(),
                                connector);
            }
        } catch (KafkaException | OperationException e) {
            warn(LETTERS_UNREAD
                    + (e instanceof KafkaException cause ? KafkaClients.failure(client, cause) : e.getMessage()));
        }
    }

    private TableName table(String text) {
        try {
            return TableName.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--table: " + e.getMessage());
        }
    }

    private List<UpkeepStep> round(Connection connection, TableName table, boolean keepsRows)
            throws SQLException, InterruptedException {
        try {
            return keepsRows
                    ? OutboxUpkeep.roundWithoutRetention(connection, table)
                    : OutboxUpkeep.round(connection, table);
        } catch (SQLException e) {
            if (NOT_THERE.contains(String.valueOf(e.getSQLState())) && new CatalogReader(connection).isOfRelay(table)) {
                throw new CommandFailure(
                        "the polling relay publishes the outbox in " + database.address()
                                + ", and removes its rows by itself after retention.ms: it needs no maintenance."
                                + " See docs/how-to/run-the-polling-relay.md.",
                        e);
            }
            throw e;
        }
    }

    private static String remedy(SQLException failure) {
        return switch (String.valueOf(failure.getSQLState())) {
            case UNDEFINED_FUNCTION, UNDEFINED_TABLE, UNDEFINED_SCHEMA ->
                ". Name the outbox with --table, or apply the scripts in sql/, from 15_event_rules.sql on.";
            default ->
                SqlErrors.lacksPrivilege(failure)
                        ? ". The user must be a member of the role that owns the outbox (outbox_owner by default)."
                        : "";
        };
    }

    /** Finds the outboxes to maintain when {@code --table} names none. */
    record MaintainedTables(Connection connection, PipelineArguments arguments, Consumer<String> warning) {
        /** The connector's tables that our scripts installed, or all its tables if the scripts installed none. */
        List<TableName> of(Optional<Pipeline> connector) throws SQLException {
            List<TableName> routed = OutboxTables.of(connector).routed(connection);
            if (routed.isEmpty()) {
                return shippedOrFail(
                        "The connector routes no table of this database. Check --jdbc-url and --connector.");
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
            List<String> slot = arguments.connectorName().flatMap(SlotNames::usualSlot).stream()
                    .toList();
            for (String publication : new ShardReader(connection).slots(slot)) {
                List<TableName> installed = installed(new CatalogReader(connection).publishedTables(publication));
                if (!installed.isEmpty()) {
                    warning.accept(
                            "taking the tables from publication " + publication + ": " + installed + ". " + failure);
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
}
