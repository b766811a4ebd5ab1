package io.outboxcdc.cli.schema;

import picocli.CommandLine.Command;

/** Groups the commands for the SQL objects. */
@Command(
        name = "schema",
        description = "Installs, upgrades, inspects and removes the outbox and inbox in a database.",
        subcommands = {
            SchemaStatusCommand.class,
            SchemaApplyCommand.class,
            SchemaSqlCommand.class,
            SchemaRemoveCommand.class
        })
public final class SchemaCommand {}
