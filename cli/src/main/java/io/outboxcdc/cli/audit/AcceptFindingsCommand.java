package io.outboxcdc.cli.audit;

import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.audit.OpenFindings;
import io.outboxcdc.pipeline.binding.Access;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.sql.SQLException;
import java.util.List;

/** Closes findings without a delivery. */
@Command(
        name = "accept",
        description = {
            "Accepts that events are missing or unverified, after showing them and asking.",
            "Retention may then delete their rows, after which they cannot be replayed."
        },
        footer = {"Example:", "  outboxctl audit accept --unverified"},
        exitCodeList = {"0:accepted, or nothing to do", "1:failed", "2:invalid arguments"})
final class AcceptFindingsCommand extends FindingsCommand {

    @Mixin
    private Confirmation confirmation = new Confirmation();

    AcceptFindingsCommand() {
        super(Access.CHANGE);
    }

    @Override
    void validate() {
        if (selectsAll()) {
            throw new UsageError("Name the events by id, or pass --missing or --unverified.");
        }
    }

    @Override
    int run(OpenFindings findings, List<OpenFindings.Group> groups) throws SQLException {
        output.put("accepted", 0);
        if (groups.isEmpty()) {
            return output.finish("nothing-to-do", 0);
        }
        output.say(
                "Retention will delete their rows once they expire. An event that consumers have not received is then lost for good.");
        if (!confirmation.proceeds()) {
            return output.finishDryRun(0);
        }
        long accepted = findings.accept();
        output.put("accepted", accepted);
        output.say("Accepted: " + accepted);
        return output.finish("accepted", 0);
    }
}
