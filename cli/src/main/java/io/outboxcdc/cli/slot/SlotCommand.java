package io.outboxcdc.cli.slot;

import picocli.CommandLine.Command;

/** Groups the slot commands. */
@Command(
        name = "slot",
        description = {
            "Recovers a lost replication slot and replays its missing events. Also advances, drops or recreates a slot.",
            "advance, drop and recreate need a stopped connector, and are dry runs until --confirm repeats the slot's name."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SlotRecoverCommand.class,
            SlotAdvanceCommand.class,
            SlotDropCommand.class,
            SlotRecreateCommand.class
        })
public final class SlotCommand {}
