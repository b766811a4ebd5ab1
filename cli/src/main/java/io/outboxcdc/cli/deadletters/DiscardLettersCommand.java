package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.operations.redrive.Followers;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.operations.redrive.StagedLetters;
import io.outboxcdc.pipeline.binding.Access;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.SQLException;
import java.time.Duration;

/** Resolves letters without publishing their events. */
@Command(
        name = "discard",
        description = {
            "Marks dead letters as resolved without publishing their events. They can no longer be redriven.",
            "The rows and Kafka records stay. Needs the privileges of the outbox's owner."
        },
        footer = {"Example:", "  outboxctl deadletters discard --reason PAYLOAD_MISSING --yes"},
        exitCodeList = {
            "0:discarded, or nothing to do",
            "1:failed",
            "2:invalid arguments",
            "3:with --all or --reason, events are still held"
        })
final class DiscardLettersCommand extends LetterCommand {

    private static final Duration WAIT = Duration.ofSeconds(30);

    @Mixin
    private LetterSelection selection = new LetterSelection();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(names = "--all-pipelines", description = "Discard for every pipeline that reads this outbox.")
    private boolean allPipelines;

    DiscardLettersCommand() {
        super(Access.CHANGE);
    }

    @Override
    void validate() {
        selection.validate(true);
    }

    @Override
    int run(LetterSource source) throws SQLException, InterruptedException {
        StagedLetters letters = new StagedLetters(source);
        long selected = report(source, letters.planDiscard(selection::matches));
        output.put("discarded", 0);
        if (selected == 0) {
            return output.finish("nothing-to-do", 0);
        }
        if (!allPipelines) {
            letters.requireNoOtherPipeline();
        }
        Followers followers = Followers.of(source);
        if (selection.isOpenEnded() && followers.count() > 0) {
            output.say("Held after them: " + followers.count()
                    + ". Those that become dead letters of this selection are discarded too.");
        }
        if (!confirmation.proceeds()) {
            return output.finishDryRun(0);
        }
        letters.applyDiscard();
        long discarded = selected;
        Followers.Remaining remaining;
        do {
            output.put("discarded", discarded);
            output.say("Discarded: " + discarded);
            if (!selection.isOpenEnded()) {
                return output.finish("discarded", 0);
            }
            remaining = followers.await(WAIT);
            selected = remaining.letters() > 0 ? followers.discardRejected(selection::matches, WAIT) : 0;
            discarded += selected;
        } while (selected > 0);
        new StillHeld(remaining).print(output);
        return remaining.events() > 0 ? output.finish("incomplete", 3) : output.finish("discarded", 0);
    }
}
