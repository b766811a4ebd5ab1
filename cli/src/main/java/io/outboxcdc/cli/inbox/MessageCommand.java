package io.outboxcdc.cli.inbox;

import io.outboxcdc.admin.inbox.ParkedMessages;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Selects failed messages in the consumer's database. */
@Command(exitCodeListHeading = "Exit codes:%n")
abstract class MessageCommand implements Callable<Integer> {

    @Mixin
    CommandOutput output = new CommandOutput();

    @Spec
    CommandSpec command = CommandSpec.create();

    @Parameters(paramLabel = "ID", description = "Message ids.")
    List<String> ids = new ArrayList<>();

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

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

    /** Works on the rows of the table {@code messages} that meet the condition. */
    abstract int run(Connection connection, String messages, String condition) throws SQLException;

    @Override
    public Integer call() {
        PostgresAddress address = database.address();
        String condition = (includeRetrying ? "(state = 'parked' OR attempts > 0)" : "state = 'parked'")
                + (consumer == null ? "" : " AND consumer = " + Sql.literal(consumer))
                + (ids.isEmpty() ? "" : " AND message_id" + Sql.isAnyOf(ids, "text"));
        try (Connection connection = address.connect()) {
            return run(connection, Sql.related(inbox(connection), "message").sql(), condition);
        } catch (SQLException e) {
            throw Sql.failure(address, e, "Use a member of the inbox's consumer role, such as inbox_consumer.");
        }
    }

    /** Prints the number of rows per consumer, and returns the total. */
    long summarize(Connection connection, String rows) throws SQLException {
        Map<String, Long> consumers = Sql.counts(connection, "SELECT consumer, count(*) FROM " + rows + " GROUP BY 1");
        long total = consumers.values().stream().mapToLong(Long::longValue).sum();
        output.put("selected", total);
        output.put("consumers", consumers);
        output.say((includeRetrying ? "Failed" : "Parked") + " messages: " + total);
        consumers.forEach((name, count) -> output.say("  " + name + ": " + count));
        return total;
    }

    private TableId inbox(Connection connection) throws SQLException {
        List<TableId> inboxes = ParkedMessages.inboxes(connection);
        if (inboxes.isEmpty()) {
            throw new CommandFailure("This database has no inbox. Pass the consumer's database as --jdbc-url.");
        }
        if (table == null && inboxes.size() == 1) {
            return inboxes.get(0);
        }
        try {
            return Optional.ofNullable(table)
                    .map(TableId::parse)
                    .filter(inboxes::contains)
                    .orElseThrow(() -> UsageError.of(
                            command,
                            "--table must be one of "
                                    + inboxes.stream()
                                            .map(inbox -> new TableName(inbox.schema(), inbox.name()).sql())
                                            .collect(Collectors.joining(", "))
                                    + "."));
        } catch (IllegalArgumentException e) {
            throw UsageError.of(command, "--table: " + e.getMessage());
        }
    }
}
