package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.schema.SchemaSql;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Prints an installation as SQL. */
@Command(name = "sql", description = "Prints the schema as one repeatable SQL file, without connecting to a database.")
final class SchemaSqlCommand implements Callable<Integer> {

    @Mixin
    private SchemaArguments pipeline = new SchemaArguments();

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting from sql/README.md; repeatable.")
    private Map<String, String> settings = new TreeMap<>();

    @Option(
            names = "--only",
            paramLabel = "PART",
            description = "outbox (default), slot, inbox, or one script, such as migrations/replay.sql.")
    private String part = "outbox";

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        try {
            command.commandLine().getOut().println(new SchemaSql(pipeline.given(settings)).text(part));
            return 0;
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
