package io.outboxcdc.cli.inbox;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.inbox.FailedMessages;
import io.outboxcdc.operations.inbox.FailedMessages.Message;
import io.outboxcdc.operations.inbox.StoredError;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups the commands for parked messages. */
@Command(
        name = "inbox",
        description = "Lists, retries and discards the messages that consumers have parked.",
        subcommands = {
            InboxCommand.ListMessagesCommand.class,
            InboxCommand.ChangeMessagesCommand.Retry.class,
            InboxCommand.ChangeMessagesCommand.Discard.class
        })
public final class InboxCommand {

    /** Selects failed messages in the consumer's database. */
    @Command(exitCodeListHeading = "Exit codes:%n")
    abstract static class MessageCommand extends DatabaseCommand {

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

    /** Counts parked messages by consumer and lists the oldest. */
    @Command(
            name = "list",
            description =
                    "Lists parked messages, oldest first, with the handler's error and the number of later messages that each blocks.",
            footer = {"Example:", "  outboxctl inbox list --consumer billing"},
            exitCodeList = {"0:none is parked", "1:could not check", "2:invalid arguments", "3:some are parked"})
    static final class ListMessagesCommand extends MessageCommand {

        @Mixin
        private ListLimit limit = new ListLimit();

        @Option(
                names = "--errors",
                description =
                        "Show exception messages, which can quote a payload. By default, each cause has only its class and top frame, or all frames if you pass ids.")
        private boolean errors;

        @Override
        int run(FailedMessages messages) throws SQLException {
            long total = summarize(messages.count());
            List<Message> listed = messages.list(limit.value(), errors);
            output.show("messages", listed, listed.stream().flatMap(this::lines));
            limit.sayOmitted(output, listed.size(), total);
            return total == 0 ? output.finish("clean", 0) : output.finish("unresolved", 3);
        }

        private Stream<String> lines(Message message) {
            List<String> trace = errors || !ids.isEmpty() ? message.trace() : StoredError.abridge(message.trace());
            return Stream.concat(Stream.of(message.line()), trace.stream().map("  "::concat));
        }
    }

    /** Releases parked messages. Only those that were counted are changed, not those that fail meanwhile. */
    @Command(exitCodeList = {"0:done, or nothing to do", "1:failed", "2:invalid arguments"})
    abstract static class ChangeMessagesCommand extends MessageCommand {

        private final String result;
        private final FailedMessages.Action action;

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Option(names = "--all", description = "All parked messages, or all of --consumer.")
        private boolean all;

        @Command(
                name = "retry",
                description = "Schedules parked messages for an immediate retry and resets their attempt count.",
                footer = {"Example:", "  outboxctl inbox retry --consumer billing --all --yes"})
        static final class Retry extends ChangeMessagesCommand {
            Retry() {
                super("retried", FailedMessages.Action.RETRY);
            }
        }

        @Command(
                name = "discard",
                description =
                        "Deletes parked messages unprocessed, so that later messages with their keys proceed. A redelivery is ignored as a duplicate.",
                footer = {"Example:", "  outboxctl inbox discard --consumer billing evt-17 --yes"})
        static final class Discard extends ChangeMessagesCommand {
            Discard() {
                super("discarded", FailedMessages.Action.DISCARD);
            }
        }

        ChangeMessagesCommand(String result, FailedMessages.Action action) {
            this.result = result;
            this.action = action;
        }

        @Override
        public Integer call() {
            if (all != ids.isEmpty()) {
                throw new UsageError("select messages either by id or with --all.");
            }
            return super.call();
        }

        @Override
        int run(FailedMessages messages) throws SQLException {
            FailedMessages.Counts plan = messages.plan();
            long total = summarize(plan);
            output.put(result, 0);
            if (total == 0) {
                return output.finish("nothing-to-do", 0);
            }
            if (!confirmation.proceeds()) {
                return output.finishDryRun(0);
            }
            long changed = messages.apply(plan, action, done -> output.say(done + " of " + total + " " + result + "."));
            output.put(result, changed);
            return output.finish(result, 0);
        }
    }
}
