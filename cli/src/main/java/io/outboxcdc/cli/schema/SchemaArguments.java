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

    SchemaPlan plan(
            Connection connection, Map<String, String> settings, Optional<SchemaPlan.Part> only, boolean hasWriters)
            throws SQLException {
        if (folder != null && (name != null || table != null || inboxTable != null)) {
            throw new UsageError("DIR already names the pipeline. Omit --name, --table and --inbox-table.");
        }
        Optional<SchemaFile> file =
                Optional.ofNullable(folder).map(path -> SchemaFile.read(path, Invocation.environment(command)));
        Optional<PipelineNames> generated = file.map(SchemaFile::names);
        Map<String, String> given = new TreeMap<>(file.map(SchemaFile::settings).orElse(Map.of()));
        try {
            given.putAll(SchemaFile.checked(settings));
            PipelineNames names = InstalledNames.resolve(
                    connection,
                    generated.map(PipelineNames::name).or(() -> Optional.ofNullable(name)),
                    generated
                            .map(PipelineNames::outbox)
                            .or(() -> Optional.ofNullable(table).map(TableName::parse)),
                    generated
                            .map(PipelineNames::inbox)
                            .or(() -> Optional.ofNullable(inboxTable).map(TableName::parse)));
            return SchemaPlan.read(connection, names, given, only, hasWriters);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
