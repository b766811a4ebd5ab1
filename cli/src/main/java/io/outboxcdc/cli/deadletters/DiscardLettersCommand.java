package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.operations.redrive.StagedLetters;
import io.outboxcdc.pipeline.binding.Access;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.SQLException;

/** Resolves letters without publishing their events. */
@Command(
        name = "discard",
        description = {
            "Marks dead letters as resolved without publishing their events. They can no longer be redriven.",
            "The rows and Kafka records stay. Needs the privileges of the outbox's owner."
        },
        footer = {"Example:", "  outboxctl deadletters discard --reason PAYLOAD_MISSING --yes"},
        exitCodeList = {"0:discarded, or nothing to do", "1:failed", "2:invalid arguments"})
final class DiscardLettersCommand extends LetterCommand {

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
        if (!confirmation.proceeds()) {
            return output.finishDryRun(0);
        }
        letters.applyDiscard();
        output.put("discarded", selected);
        output.say("Discarded: " + selected);
        return output.finish("discarded", 0);
    }
}
