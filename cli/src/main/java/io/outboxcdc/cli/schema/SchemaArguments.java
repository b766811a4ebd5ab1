package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.schema.InstalledNames;
import io.outboxcdc.operations.schema.SchemaFile;
import io.outboxcdc.operations.schema.SchemaPlan;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Selects a pipeline by the folder of {@code init}, by its names, or as the only one in the database. */
final class SchemaArguments {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = "A folder from init; only its schema.properties is read.")
    private @Nullable Path folder;

    @Option(names = "--name", paramLabel = "NAME", description = "The pipeline (default: as installed, or outbox).")
    private @Nullable String name;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "The outbox, as schema.table (default: as installed).")
    private @Nullable String table;

    @Option(names = "--inbox-table", paramLabel = "TABLE", description = "The inbox, likewise.")
    private @Nullable String inboxTable;

    /** Without a database, an omitted name has its default. */
    SchemaFile given(Map<String, String> settings) {
        if (folder != null && (name != null || table != null || inboxTable != null)) {
            throw new UsageError("DIR already names the pipeline. Omit --name, --table and --inbox-table.");
        }
        if (folder != null) {
            SchemaFile file = SchemaFile.read(folder, Invocation.environment(command));
            Map<String, String> all = new TreeMap<>(file.settings());
            all.putAll(SchemaFile.checked(settings));
            return new SchemaFile(file.names(), all);
        }
        TableName outbox = table == null ? TableName.OUTBOX : TableName.parse(table);
        TableName inbox = inboxTable == null
                ? new TableName(outbox.schema(), TableName.INBOX.table())
                : TableName.parse(inboxTable);
        return new SchemaFile(
                new PipelineNames(name == null ? PipelineNames.STANDARD.name() : name, outbox, inbox),
                SchemaFile.checked(settings));
    }

    SchemaPlan plan(
            Connection connection, Map<String, String> settings, Optional<SchemaPlan.Part> only, boolean hasWriters)
            throws SQLException {
        try {
            SchemaFile given = given(settings);
            PipelineNames names = given.names();
            PipelineNames installed = InstalledNames.resolve(
                    connection,
                    ifGiven(name, names.name()),
                    ifGiven(table, names.outbox()),
                    ifGiven(inboxTable, names.inbox()));
            return SchemaPlan.read(connection, installed, given.settings(), only, hasWriters);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private <T> Optional<T> ifGiven(@Nullable String option, T value) {
        return option == null && folder == null ? Optional.empty() : Optional.of(value);
    }
}
