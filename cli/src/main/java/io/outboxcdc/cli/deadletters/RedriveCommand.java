package io.outboxcdc.cli.deadletters;

import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.tables.Sql;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Sends dead-lettered events through the pipeline again. */
@Command(
        name = "redrive",
        description = {
            "Reinserts the rows of dead letters into the outbox, in order and with their original ids.",
            "No letter is redriven twice: if interrupted, rerun the same command. Needs the privileges of the outbox's owner."
        },
        footer = {
            "Example:",
            "  outboxctl deadletters redrive --reason TYPE_NOT_ALLOWED \\",
            "      --set aggregate_type=order --yes"
        },
        exitCodeList = {
            "0:redriven, or nothing to do",
            "1:failed",
            "2:invalid arguments",
            "3:some selected letters cannot be redriven"
        })
final class RedriveCommand extends LetterCommand {

    @Mixin
    private LetterSelection selection = new LetterSelection();

    @Mixin
    private Corrections corrections = new Corrections();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--out-of-order",
            description = "Also redrive events that would arrive out of order within their aggregate.")
    private boolean outOfOrder;

    @Option(
            names = "--rebuild",
            description =
                    "Rebuild deleted rows from their letters. Check first that no other database shares the dead-letter topic.")
    private boolean rebuild;

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            description = "Replication slot (default: the connector's, or outbox).")
    private @Nullable String slot;

    @Override
    void validate() {
        selection.validate(true);
    }

    @Override
    int run(LetterSource source) throws SQLException, InterruptedException {
        RedrivePlan plan = new RedrivePlan(source, corrections, rebuild, outOfOrder);
        StagedLetters letters = new StagedLetters(source);
        List.of("planned", "redriven", "already_delivered").forEach(count -> output.put(count, 0));
        output.put("blocked", Map.of());
        if (letters.load(selection, plan::body, output) == 0) {
            return output.finish("nothing-to-do", 0);
        }
        corrections.validate(source);
        requireSlot(source);
        plan.build();
        long planned = count(source, "outcome IS NULL");
        long delivered = count(source, "outcome = 'DELIVERED'");
        output.put("planned", planned);
        output.put("already_delivered", delivered);
        output.say("Events to redrive: " + planned);
        if (delivered > 0) {
            output.say("Already in their topic, and only to be marked as resolved: " + delivered);
        }
        boolean blocked = reportBlocked(source);
        if (confirmation.isDryRun()) {
            output.say("Dry run: nothing was changed.");
            return output.finish("dry-run", blocked ? 3 : 0);
        }
        if (planned + delivered > 0) {
            confirmation.require();
            if (redrive(plan, letters, planned) < planned) {
                blocked = reportBlocked(source);
            }
        }
        return blocked ? output.finish("incomplete", 3) : output.finish("redriven", 0);
    }

    private long redrive(RedrivePlan plan, StagedLetters letters, long planned) throws SQLException {
        Connection connection = plan.source().connection();
        long events = count(plan.source(), "true");
        connection.setAutoCommit(false);
        letters.journal();
        letters.resolve("delivered", "SELECT target, event FROM plan WHERE outcome = 'DELIVERED'");
        connection.commit();
        long redriven = 0;
        for (long done = 0; done < events; done += RedriveBatch.SIZE) {
            redriven += new RedriveBatch(plan, letters, done).run(output);
            output.say("Redriven: " + redriven + " of " + planned);
        }
        output.put("redriven", redriven);
        if (redriven > 0) {
            output.say(
                    "Confirm delivery with outboxctl verify. A row that is still invalid becomes a new dead letter.");
        }
        return redriven;
    }

    private boolean reportBlocked(LetterSource source) throws SQLException {
        Map<String, Long> blocked = Sql.counts(
                source.connection(), "SELECT outcome, count(*) FROM plan WHERE outcome <> 'DELIVERED' GROUP BY 1");
        output.put("blocked", blocked);
        for (Map.Entry<String, Long> obstacle : blocked.entrySet()) {
            List<String> examples = Sql.texts(
                    source.connection(),
                    "SELECT event FROM plan WHERE outcome = ? ORDER BY number LIMIT 3",
                    obstacle.getKey());
            output.say("[%s] Cannot redrive %s, starting with %s. %s"
                    .formatted(
                            obstacle.getKey(),
                            obstacle.getValue(),
                            String.join(", ", examples),
                            Obstacle.valueOf(obstacle.getKey()).advice));
        }
        return !blocked.isEmpty();
    }

    private void requireSlot(LetterSource source) throws SQLException {
        String name = slot == null ? Shard.of(source.outbox().slot()).base() : slot;
        List<String> lost = new ShardReader(source.connection()).lostSlots(List.of(name));
        if (!source.tables().stream().allMatch(Corrections::isRelayed) && !lost.isEmpty()) {
            throw new CommandFailure(
                    "Slot " + String.join(", ", lost)
                            + " is lost or missing, so a redrive would not be delivered. Check --connector, or run outboxctl slot recover.");
        }
    }

    private static long count(LetterSource source, String condition) throws SQLException {
        return Sql.number(source.connection(), "SELECT count(*) FROM plan WHERE " + condition);
    }
}
