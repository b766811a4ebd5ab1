package io.outboxcdc.cli.audit;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.audit.OpenFindings;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Groups the commands for the audit's findings. */
@Command(
        name = "audit",
        description = "Lists and accepts the events that the audit did not find in Kafka.",
        subcommands = {AuditCommand.ListFindingsCommand.class, AuditCommand.AcceptFindingsCommand.class})
public final class AuditCommand {

    /** The selection and the summary that both audit commands share. */
    @Command(exitCodeListHeading = "Exit codes:%n")
    abstract static class FindingsCommand extends DatabaseCommand {

        @Parameters(paramLabel = "ID", description = "Select only these events.")
        private List<String> ids = new ArrayList<>();

        @Option(
                names = "--missing",
                description = "Select the events that Kafka lacks without an explanation, or has lost.")
        private boolean missing;

        @Option(
                names = "--unverified",
                description = "Select the events whose absence a purge or a changed route may explain.")
        private boolean unverified;

        @Mixin
        private PipelineArguments pipeline;

        FindingsCommand(Access access) {
            this.pipeline = new PipelineArguments(access);
        }

        /** Checks the arguments before anything is contacted. */
        void validate() {}

        abstract int run(OpenFindings findings, List<OpenFindings.Group> groups) throws SQLException;

        @Override
        public final Integer call() {
            validate();
            DatabaseAddress address = database.address();
            OutboxTables outbox = OutboxTables.of(pipeline.read());
            List<String> states = Stream.of(missing ? "missing" : "", unverified ? "unverified" : "")
                    .filter(state -> !state.isEmpty())
                    .toList();
            try (Connection connection = address.connect()) {
                OpenFindings findings = new OpenFindings(connection, outbox, outbox.slot(), states, ids);
                if (!findings.isAudited()) {
                    throw new CommandFailure(
                            "No monitor has audited pipeline " + findings.pipeline()
                                    + " in this database. Check --connector, or enable the audit: docs/how-to/find-and-repair-events.md#audit-delivery.");
                }
                List<OpenFindings.Group> groups = findings.groups();
                report(findings.pipeline(), groups);
                return run(findings, groups);
            } catch (SQLException e) {
                throw new OperationException(
                        address, e, "Use the monitor's login, or a member of the role that owns the outbox.");
            }
        }

        boolean selectsAll() {
            return ids.isEmpty() && !missing && !unverified;
        }

        static long count(List<OpenFindings.Group> groups, String state) {
            return groups.stream()
                    .filter(group -> group.state().equals(state))
                    .mapToLong(OpenFindings.Group::events)
                    .sum();
        }

        private void report(String name, List<OpenFindings.Group> groups) {
            output.put("pipeline", name);
            output.put("missing", count(groups, "missing"));
            output.put("unverified", count(groups, "unverified"));
            output.put("groups", groups);
            output.say("Pipeline " + name + ": " + count(groups, "missing") + " missing and "
                    + Words.count(count(groups, "unverified"), "unverified event")
                    + (selectsAll() ? "." : " selected."));
            for (OpenFindings.Group group : groups) {
                output.say("  " + group.events() + " " + group.state()
                        + (group.aggregateType().isEmpty() ? "" : " of type " + group.aggregateType())
                        + (group.createdFrom().isEmpty()
                                ? ""
                                : ", created from " + group.createdFrom() + " to " + group.createdUntil())
                        + (group.reason().isEmpty() ? "" : ": " + group.reason()));
            }
        }
    }

    /** Lists the audit's open findings. */
    @Command(
            name = "list",
            description =
                    "Lists the missing and unverified events. Retention keeps their rows until they arrive or are accepted.",
            footer = {"Example:", "  outboxctl audit list --unverified"},
            exitCodeList = {"0:listed", "1:failed", "2:invalid arguments"})
    static final class ListFindingsCommand extends FindingsCommand {

        @Mixin
        private ListLimit limit = new ListLimit();

        ListFindingsCommand() {
            super(Access.READ);
        }

        @Override
        int run(OpenFindings findings, List<OpenFindings.Group> groups) throws SQLException {
            List<OpenFindings.Event> events = findings.events(limit.value());
            output.show("events", events, events.stream().map(ListFindingsCommand::line));
            limit.sayOmitted(output, events.size(), count(groups, "missing") + count(groups, "unverified"));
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

        private static String line(OpenFindings.Event event) {
            return "%s  %-10s  %s  %s".formatted(event.id(), event.state(), event.createdAt(), event.aggregateType());
        }
    }

    /** Closes findings without a delivery. */
    @Command(
            name = "accept",
            description = {
                "Accepts that events are missing or unverified, after showing them and asking.",
                "Retention may then delete their rows, after which they cannot be replayed."
            },
            footer = {"Example:", "  outboxctl audit accept --unverified"},
            exitCodeList = {"0:accepted, or nothing to do", "1:failed", "2:invalid arguments"})
    static final class AcceptFindingsCommand extends FindingsCommand {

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
}
