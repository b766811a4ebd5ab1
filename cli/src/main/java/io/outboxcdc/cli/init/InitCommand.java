package io.outboxcdc.cli.init;

import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Writes the files of a pipeline with its own names. */
@Command(
        name = "init",
        description = {
            "Generates the SQL scripts and the server, worker, connector and monitor settings for one service.",
            "Roles, slot, publication and topics are named after the service, so several services can share a PostgreSQL"
                    + " server and a Connect cluster. The command only writes files."
        },
        footer = {"", "Example:", "  outboxctl init deploy/outbox --name billing --schema billing"})
public final class InitCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "DIR", description = "The output folder; created if it is missing.")
    private Path folder = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Lower-case letters, digits and hyphens (default: outbox, as schema apply installs it).")
    private String name = PipelineNames.STANDARD.name();

    @Option(names = "--schema", paramLabel = "SCHEMA", description = "The schema, case-sensitive (default: public).")
    private @Nullable String schema;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "The outbox, as table or schema.table, case-sensitive (default: outbox).")
    private String table = "outbox";

    @Option(
            names = "--inbox-table",
            paramLabel = "TABLE",
            description = "The inbox (default: inbox, in the outbox's schema).")
    private String inboxTable = "inbox";

    @Option(
            names = "--broker",
            paramLabel = "BROKER",
            description = "kafka (default), or rabbitmq or nats (JetStream), which use Debezium Server.")
    private Broker broker = Broker.KAFKA;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "json (default), bytes (a bytea payload, such as Avro or Protobuf), or cloudevents (JSON with"
                    + " CloudEvents headers; every row needs an event_type).")
    private EventFormat format = EventFormat.JSON;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            description = "lz4 (default), gzip, snappy, zstd or none. KafkaJS needs gzip or none.")
    private Compression compression = Compression.LZ4;

    @Option(names = "--at-least-once", description = "For a Connect cluster without exactly-once support.")
    private boolean atLeastOnce;

    @Option(
            names = "--strict-order",
            description = "Hold an aggregate's later events until its dead letter is resolved.")
    private boolean strictOrder;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Split the outbox by aggregate id over N slots and connectors, up to " + Shard.MAX_COUNT
                    + ". Needs PostgreSQL 15.")
    private @Nullable Integer shards;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "A file on the workers that holds the connector's database password as password=..."
                    + " It can then change without a worker restart (default: an environment variable).")
    private @Nullable String passwordFile;

    @Option(
            names = "--force",
            description = "Overwrite existing files that differ, and accept underscores in the name.")
    private boolean force;

    @ArgGroup(exclusive = false)
    private @Nullable KubernetesOptions kubernetes;

    @ArgGroup(exclusive = false)
    private @Nullable SecureOptions secure;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        if (shards != null && (shards < 1 || shards > Shard.MAX_COUNT)) {
            throw new UsageError("--shards is " + shards + "; it must be from 1 to " + Shard.MAX_COUNT + ".");
        }
        if (secure != null && kubernetes != null) {
            throw new UsageError(
                    "--secure cannot be combined with --kubernetes, where Strimzi's KafkaUser manages logins and ACLs.");
        }
        if (passwordFile != null && kubernetes != null) {
            throw new UsageError(
                    "--password-file cannot be combined with --kubernetes, where a Secret holds the password.");
        }
        rejectKafkaOptions();
        PipelineFiles pipeline = new PipelineFiles(
                names(),
                broker,
                format,
                compression,
                atLeastOnce || broker != Broker.KAFKA,
                strictOrder,
                Optional.ofNullable(shards));
        KubernetesFiles manifests = null;
        try {
            Map<String, String> files = pipeline.render(Invocation.home());
            addLogins(files, pipeline);
            if (kubernetes != null) {
                manifests = kubernetes.files(pipeline, Invocation.home());
                files.putAll(manifests.render(files));
            }
            if (!force) {
                requireNoConflicts(files);
            }
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = folder.toAbsolutePath().resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.writeString(path, file.getValue());
            }
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot generate the files in " + folder + " (" + e.getMessage()
                            + "). Check that it is a writable folder.",
                    e);
        }
        if (broker != Broker.KAFKA) {
            command.commandLine().getOut().print(new DebeziumServerFiles(pipeline.names(), broker).nextSteps(folder));
        } else if (manifests == null) {
            printNextSteps(pipeline);
        } else {
            command.commandLine().getOut().println(manifests.nextSteps(folder));
        }
        if (shards != null) {
            command.commandLine()
                    .getOut()
                    .println("To change the shards of a running pipeline, follow docs/how-to/scale-out.md instead.");
        }
        return 0;
    }

    private Optional<PasswordFile> passwordFile() {
        return Optional.ofNullable(passwordFile).map(PasswordFile::new);
    }

    private void addLogins(Map<String, String> files, PipelineFiles pipeline) throws IOException {
        if (secure != null) {
            SecuredFiles secured = secure.files(pipeline.names(), Invocation.home());
            if (passwordFile()
                    .filter(file -> !Path.of(file.path()).normalize().startsWith(secured.secrets()))
                    .isPresent()) {
                throw new UsageError(
                        "--password-file must be in the workers' secrets folder, " + secured.secrets() + ".");
            }
            secured.addTo(files, pipeline.unsharded(Invocation.home()));
        }
        passwordFile().ifPresent(file -> file.addTo(files, pipeline.variablePrefix()));
    }

    private void rejectKafkaOptions() {
        for (String option :
                List.of("--strict-order", "--shards", "--compression", "--kubernetes", "--secure", "--password-file")) {
            if (broker != Broker.KAFKA && command.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageError(option + " needs Kafka Connect. Omit it with --broker " + broker + ".");
            }
        }
    }

    private PipelineNames names() {
        if (Shard.of(name).isPartial()) {
            throw new UsageError("--name " + name + " is the name of a shard. Leave out the suffix, and use --shards.");
        }
        if (name.contains("_") && !force) {
            throw new UsageError("--name " + name + " would get the same roles, slot and variables as "
                    + name.replace('_', '-') + ". Use that name, or pass --force if no pipeline has it.");
        }
        try {
            TableName outbox = exactName(table, schema == null ? "public" : unquoted(schema));
            if (schema != null && !outbox.schema().equals(unquoted(schema))) {
                throw new UsageError("--schema and --table name different schemas. Give the schema once.");
            }
            return new PipelineNames(name, outbox, exactName(inboxTable, outbox.schema()));
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    /** Parses a name without folding its case, even if it is unquoted, because a shell removes double quotes. */
    private static TableName exactName(String text, String defaultSchema) {
        int dot = text.indexOf('.');
        return new TableName(
                dot < 0 ? defaultSchema : unquoted(text.substring(0, dot)), unquoted(text.substring(dot + 1)));
    }

    private static String unquoted(String identifier) {
        return identifier.replaceFirst("^\"(.*)\"$", "$1");
    }

    private void requireNoConflicts(Map<String, String> files) throws IOException {
        List<String> conflicts = new ArrayList<>();
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = folder.resolve(file.getKey());
            if (Files.exists(path)
                    && !Arrays.equals(Files.readAllBytes(path), file.getValue().getBytes(StandardCharsets.UTF_8))) {
                conflicts.add(file.getKey());
            }
        }
        if (!conflicts.isEmpty()) {
            throw new CommandFailure("nothing was written, because these files in " + folder + " have other content: "
                    + String.join(", ", conflicts) + ". Choose another folder, or overwrite them with --force.");
        }
    }

    private void printNextSteps(PipelineFiles pipeline) {
        PipelineNames names = pipeline.names();
        command.commandLine()
                .getOut()
                .printf(
                        """
                Wrote the pipeline's files to %3$s.
                Rows inserted into %4$s will be published to %5$s<aggregate_type>.

                Next steps, in that folder. If this pipeline already runs, keep its passwords, and skip 2 and 3.
                1. Export %8$sDB_HOST, %8$sDB_PORT and %8$sDB_NAME, and four new passwords:
                     %8$sDB_PASSWORD, %8$sMONITOR_PASSWORD, %8$sMAINTENANCE_PASSWORD, %8$sRECOVERY_PASSWORD
                   To see event ids on the monitor's page, also export a random %8$sMONITOR_TOKEN.
                2. Ask your DBA to compare %6$s with the server's settings, and to create the roles with those passwords:
                     psql -d DATABASE -f dba.sql%10$s
                3. Install the schema as the database's owner. A superuser can add --set-passwords instead of running dba.sql.
                     outboxctl schema apply . --writer your_application --jdbc-url "$JDBC_URL"
                4. Add %7$s to each Connect worker's configuration, and restart it with
                   the plugin and %11$s.
                5. Export CONNECT_URL and KAFKA_BOOTSTRAP_SERVERS, and deploy the connector:
                     outboxctl deploy %1$s --jdbc-url "$JDBC_URL"
                6. Start the monitor, which also runs retention:
                     slot-monitor %2$s
                7. Start the service that recovers a lost slot:
                     PGPASSWORD="$%8$sRECOVERY_PASSWORD" outboxctl slot recover --watch --connector %9$s \\
                       --jdbc-url "postgresql://%12$s@$%8$sDB_HOST:$%8$sDB_PORT/$%8$sDB_NAME"
                8. Check the pipeline:
                     outboxctl doctor --connector %9$s --jdbc-url "$JDBC_URL"
                For details, see docs/how-to/install-the-router.md.

                A connector's role can replicate every database that it can connect to. On a shared server,
                restrict CONNECT on each database to the roles of its service.
                """,
                        pipeline.connectorFiles(),
                        PipelineFiles.MONITOR,
                        folder,
                        names.outbox(),
                        names.eventTopicPrefix(),
                        ServerFiles.POSTGRES,
                        ServerFiles.WORKER,
                        pipeline.variablePrefix(),
                        names.name(),
                        secure == null ? "" : SecuredFiles.NEXT_STEP,
                        passwordFile()
                                .map(file -> file.workerInputs(pipeline.variablePrefix()))
                                .orElse("the four " + pipeline.variablePrefix() + "DB_* variables"),
                        names.role("recovery"));
    }
}
