package io.outboxcdc.cli.audit;

import picocli.CommandLine.Command;

/** Groups the commands for the audit's findings. */
@Command(
        name = "audit",
        description = "Lists and accepts the events that the audit did not find in Kafka.",
        subcommands = {ListFindingsCommand.class, AcceptFindingsCommand.class})
public final class AuditCommand {}
