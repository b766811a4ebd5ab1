package io.outboxcdc.cli.inbox;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.cli.console.ListLimit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Counts parked messages by consumer and lists the oldest. */
@Command(
        name = "list",
        description =
                "Lists parked messages, oldest first, with the handler's error and the number of later messages that each blocks.",
        footer = {"Example:", "  outboxctl inbox list --consumer billing"},
        exitCodeList = {"0:none is parked", "1:could not check", "2:invalid arguments", "3:some are parked"})
final class ListMessagesCommand extends MessageCommand {

    private static final String LIST = """
            SELECT consumer, message_id, state, topic, record_partition || '@' || record_offset, stored_at, attempts,
                (SELECT count(*) FROM %1$s AS later WHERE (later.consumer, later.lane) = (failed.consumer, failed.lane) AND later.seq > failed.seq),
                coalesce(last_error, '')
            FROM %1$s AS failed WHERE %2$s ORDER BY seq LIMIT ?""";

    @Mixin
    private ListLimit limit = new ListLimit();

    @Option(
            names = "--errors",
            description =
                    "Show exception messages, which can quote a payload. By default, each cause has only its class and top frame, or all frames if you pass ids.")
    private boolean errors;

    record Message(
            String consumer,
            String id,
            String state,
            String topic,
            String position,
            String stored,
            int attempts,
            long blocks,
            String error,
            List<String> trace) {
        String line() {
            return "%s  %s  %s  %s  %s %s  attempts %s  blocks %s  %s"
                    .formatted(
                            stored,
                            consumer,
                            id,
                            state,
                            topic,
                            position,
                            attempts,
                            blocks,
                            error.lines().findFirst().orElse(""));
        }
    }

    @Override
    int run(Connection connection, String messages, String condition) throws SQLException {
        long total = summarize(connection, messages + " WHERE " + condition);
        List<Message> listed =
                new Queries(connection).list(LIST.formatted(messages, condition), this::message, limit.value());
        output.put("messages", listed);
        if (!output.isJson()) {
            listed.forEach(this::print);
        }
        limit.print(output, List.of(), total - listed.size());
        return total == 0 ? output.finish("clean", 0) : output.finish("unresolved", 3);
    }

    private void print(Message message) {
        output.say(message.line());
        List<String> trace = errors || !ids.isEmpty() ? message.trace() : StoredError.abridge(message.trace());
        trace.forEach(line -> output.say("  " + line));
    }

    private Message message(ResultSet row) throws SQLException {
        StoredError error = new StoredError(row.getString(9));
        return new Message(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getString(5),
                row.getTimestamp(6).toInstant().truncatedTo(ChronoUnit.SECONDS).toString(),
                row.getInt(7),
                row.getLong(8),
                errors ? error.text() : error.exceptionClass(),
                error.trace(errors));
    }
}
