package io.outboxcdc.cli.audit;

import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.delivery.audit.OpenFindings;
import io.outboxcdc.pipeline.binding.Access;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.sql.SQLException;
import java.util.List;

/** Lists the audit's open findings. */
@Command(
        name = "list",
        description =
                "Lists the missing and unverified events. Retention keeps their rows until they arrive or are accepted.",
        footer = {"Example:", "  outboxctl audit list --unverified"},
        exitCodeList = {"0:listed", "1:failed", "2:invalid arguments"})
final class ListFindingsCommand extends FindingsCommand {

    @Mixin
    private ListLimit limit = new ListLimit();

    ListFindingsCommand() {
        super(Access.READ);
    }

    @Override
    int run(OpenFindings findings, List<OpenFindings.Group> groups) throws SQLException {
        List<OpenFindings.Event> events = findings.events(limit.value());
        output.put("events", events);
        limit.print(
                output,
                events.stream()
                        .map(event -> "%s  %-10s  %s  %s"
                                .formatted(event.id(), event.state(), event.createdAt(), event.aggregateType()))
                        .toList(),
                count(groups, "missing") + count(groups, "unverified"));
        if (count(groups, "missing") > 0) {
            output.advise(
                    "To replay the missing events, run outboxctl slot recover. To give them up, run outboxctl audit accept --missing.");
        }
        if (count(groups, "unverified") > 0) {
            output.say(
                    "If consumers have the unverified events, run outboxctl audit accept --unverified. Otherwise run outboxctl replay with their ids or times.");
        }
        return output.finish("listed", 0);
    }
}
