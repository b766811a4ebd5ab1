package io.outboxcdc.cli.inbox;

import picocli.CommandLine.Command;

/** Groups the commands for parked messages. */
@Command(
        name = "inbox",
        description = "Lists, retries and discards the messages that consumers have parked.",
        subcommands = {ListMessagesCommand.class, ChangeMessagesCommand.Retry.class, ChangeMessagesCommand.Discard.class
        })
public final class InboxCommand {}
