package io.outboxcdc.cli.audit;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.console.CommandFailure;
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

/** The selection and the summary that both audit commands share. */
@Command(exitCodeListHeading = "Exit codes:%n")
abstract class FindingsCommand extends DatabaseCommand {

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
                + Words.count(count(groups, "unverified"), "unverified event") + (selectsAll() ? "." : " selected."));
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
