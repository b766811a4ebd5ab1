package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.schema.Logins;
import io.outboxcdc.operations.schema.SecretFiles;
import io.outboxcdc.pipeline.model.Shard;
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
import java.io.PrintWriter;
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
            "Generates one service's connector and monitor settings, for the database of JDBC_URL.",
            "Use it for Kafka logins, shards, Kubernetes, other brokers or a DBA. It only writes files."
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
            description = "gzip, lz4, snappy, zstd or none. Default: the worker's. KafkaJS needs gzip or none.")
    private @Nullable Compression compression;

    @Option(
            names = "--exactly-once",
            description = "Require workers with exactly-once. First check the brokers with doctor --exactly-once.")
    private boolean exactlyOnce;

    @Option(names = "--at-least-once", description = "The default: the files do not enable exactly-once.")
    private boolean atLeastOnce;

    @Option(
            names = "--strict-order",
            description = "Refuse to start a task that cannot hold aggregates, instead of failing at an invalid event.")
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
                    + " (default: database.password, or NAME.password, in /opt/kafka/secrets).")
    private @Nullable String passwordFile;

    @Option(
            names = "--worker-config",
            paramLabel = "FILE",
            description =
                    "With --secure, your Connect worker's properties, whose group and topics the ACLs name (default: WORKER_CONFIG, if that file exists).")
    private @Nullable Path workerConfig;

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
        if (exactlyOnce && atLeastOnce) {
            throw new UsageError("--exactly-once cannot be combined with --at-least-once.");
        }
        rejectKafkaOptions();
        PipelineNames names = names();
        PipelineFiles pipeline = new PipelineFiles(
                names,
                database(names),
                broker,
                format,
                Optional.ofNullable(compression),
                !exactlyOnce,
                strictOrder,
                Optional.ofNullable(shards));
        String nextSteps;
        try {
            Map<String, String> files = pipeline.render(Invocation.home());
            if (secure != null) {
                secure.files(names, workerConfig(), passwordFile()).addTo(files, pipeline.unsharded(Invocation.home()));
            }
            if (kubernetes != null) {
                KubernetesFiles manifests = kubernetes.files(pipeline, Invocation.home());
                files.putAll(manifests.render(files));
                nextSteps = manifests.nextSteps(folder) + "\n";
            } else if (broker == Broker.KAFKA) {
                nextSteps = new NextSteps(folder, pipeline, passwordFile(), files.keySet()).text();
            } else {
                nextSteps = new DebeziumServerFiles(names, broker).nextSteps(folder);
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
        PrintWriter out = command.commandLine().getOut();
        out.print(nextSteps);
        if (shards != null) {
            out.println("To change the shards of a running pipeline, follow docs/how-to/maintain.md#shards instead.");
        }
        out.flush();
        return 0;
    }

    private DatabaseSettings database(PipelineNames names) {
        if (kubernetes != null) {
            // Where kafka-connect.yml mounts the certificate.
            return DatabaseSettings.ofVariables(
                    Logins.variablePrefix(names), Map.of("sslrootcert", "/mnt/database-ca/ca.crt"));
        }
        Map<String, String> environment = Invocation.environment(command);
        Map<String, String> tls = secure == null ? DatabaseSettings.tls(environment) : secure.postgresTls();
        return broker == Broker.KAFKA
                ? DatabaseSettings.ofAddress(environment, passwordFile(), tls)
                : DatabaseSettings.ofVariables(Logins.variablePrefix(names), tls);
    }

    /** By default, the file that the README names. */
    private String passwordFile() {
        String secrets = secure == null ? SecureOptions.SECRETS : secure.secrets();
        return passwordFile == null ? secrets + "/" + SecretFiles.workersFileName(name) : passwordFile;
    }

    private Path workerConfig() {
        return Optional.ofNullable(workerConfig)
                .or(() -> Optional.ofNullable(Invocation.environment(command).get("WORKER_CONFIG"))
                        .map(Path::of)
                        .filter(Files::isRegularFile))
                .orElseGet(() -> Invocation.home().resolve("connector-configs").resolve(SecuredFiles.WORKER));
    }

    private void rejectKafkaOptions() {
        for (String option : List.of(
                "--strict-order",
                "--exactly-once",
                "--shards",
                "--compression",
                "--kubernetes",
                "--secure",
                "--password-file",
                "--worker-config")) {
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
}
