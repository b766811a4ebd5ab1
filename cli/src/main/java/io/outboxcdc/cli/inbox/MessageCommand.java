package io.outboxcdc.cli.inbox;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.inbox.FailedMessages;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Selects failed messages in the consumer's database. */
@Command(exitCodeListHeading = "Exit codes:%n")
abstract class MessageCommand extends DatabaseCommand {

    @Parameters(paramLabel = "ID", description = "Message ids.")
    List<String> ids = new ArrayList<>();

    @Option(
            names = "--consumer",
            paramLabel = "NAME",
            description = "Only this consumer's messages (default: all consumers).")
    private @Nullable String consumer;

    @Option(names = "--include-retrying", description = "Also select failed messages that are not parked yet.")
    private boolean includeRetrying;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Inbox table (default: the only one in the database).")
    private @Nullable String table;

    abstract int run(FailedMessages messages) throws SQLException;

    @Override
    public Integer call() {
        DatabaseAddress address = database.address();
        try (Connection connection = address.connect()) {
            TableName inbox = inbox(connection);
            FailedMessages selected = new FailedMessages(connection, inbox, consumer, ids, includeRetrying);
            long others = includeRetrying
                    ? 0
                    : new FailedMessages(connection, inbox, consumer, ids, true)
                                    .count()
                                    .total()
                            - selected.count().total();
            if (others > 0) {
                output.put("retrying", others);
                output.say("Failing but not parked: " + others + ". Select them with --include-retrying.");
            }
            return run(selected);
        } catch (SQLException e) {
            throw new OperationException(address, e, "Use the consumer's role.");
        }
    }

    /** Prints the number of rows per consumer, and returns the total. */
    long summarize(FailedMessages.Counts counts) {
        Map<String, Long> consumers = counts.byConsumer();
        long total = counts.total();
        output.put("selected", total);
        output.put("consumers", consumers);
        output.say((includeRetrying ? "Failed" : "Parked") + " messages: " + total);
        consumers.forEach((name, count) -> output.say("  " + name + ": " + count));
        return total;
    }

    private TableName inbox(Connection connection) throws SQLException {
        List<TableName> inboxes = ParkedMessages.inboxes(connection);
        if (inboxes.isEmpty()) {
            throw new CommandFailure("This database has no inbox. Pass the consumer's database as --jdbc-url.");
        }
        if (table == null && inboxes.size() == 1) {
            return inboxes.get(0);
        }
        try {
            return Optional.ofNullable(table)
                    .map(TableName::parse)
                    .filter(inboxes::contains)
                    .orElseThrow(() -> new UsageError("--table must be one of "
                            + inboxes.stream().map(TableName::sql).collect(Collectors.joining(", "))
                            + "."));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--table: " + e.getMessage());
        }
    }
}
