package io.outboxcdc.cli.deadletters;

import picocli.CommandLine.Command;

/** Groups the commands for dead letters. */
@Command(
        name = "deadletters",
        aliases = "dead-letters",
        description = "Lists, redrives and discards the events that the router rejected.",
        subcommands = {
            ListLettersCommand.class,
            ShowLetterCommand.class,
            RedriveCommand.class,
            DiscardLettersCommand.class
        })
public final class DeadLettersCommand {}
