package io.outboxcdc.cli.inbox;

import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.tables.Sql;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;

/** Releases parked messages. Only those that were counted are changed, not those that fail meanwhile. */
@Command(exitCodeList = {"0:done, or nothing to do", "1:failed", "2:invalid arguments"})
abstract class ChangeMessagesCommand extends MessageCommand {

    private static final int BATCH = 5_000;

    private final String result;
    private final String statement;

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
            super("retried", "UPDATE %s SET state = 'waiting', attempts = 0, next_attempt_at = now()");
        }
    }

    @Command(
            name = "discard",
            description =
                    "Deletes parked messages unprocessed, so that later messages with their keys proceed. A redelivery is ignored as a duplicate.",
            footer = {"Example:", "  outboxctl inbox discard --consumer billing evt-17 --yes"})
    static final class Discard extends ChangeMessagesCommand {
        Discard() {
            super("discarded", "DELETE FROM %s");
        }
    }

    ChangeMessagesCommand(String result, String statement) {
        this.result = result;
        this.statement = statement;
    }

    @Override
    public Integer call() {
        if (all != ids.isEmpty()) {
            throw UsageError.of(command, "select messages either by id or with --all.");
        }
        return super.call();
    }

    @Override
    int run(Connection connection, String messages, String condition) throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE chosen AS SELECT row_number() OVER (ORDER BY seq) AS number, seq, consumer FROM "
                        + messages + " WHERE " + condition + "; CREATE INDEX ON chosen (number); ANALYZE chosen");
        long total = summarize(connection, "chosen");
        output.put(result, 0);
        if (total == 0) {
            return output.finish("nothing-to-do", 0);
        }
        if (confirmation.isDryRun()) {
            output.say("Dry run: nothing was changed.");
            return output.finish("dry-run", 0);
        }
        confirmation.require();
        long changed = 0;
        for (long done = 0; done < total; done += BATCH) {
            changed += Sql.execute(
                    connection,
                    statement.formatted(messages)
                            + " WHERE %s AND seq IN (SELECT seq FROM chosen WHERE number > %s AND number <= %s)"
                                    .formatted(condition, done, done + BATCH));
            output.say(changed + " of " + total + " " + result + ".");
        }
        output.put(result, changed);
        return output.finish(result, 0);
    }
}
