package io.outboxcdc.demo.local;

import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of every command that starts the stack. */
public final class StackArguments {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--jdbc-url",
            paramLabel = "URL",
            description = {
                "Write to this database instead of an embedded PostgreSQL. Takes a JDBC or postgresql:// URL.",
                "JDBC_URL and --config never select the database here; PGUSER and PGPASSWORD apply."
            })
    private @Nullable String jdbcUrl;

    @Option(
            names = "--apply-sql",
            description = "Apply the scripts in sql/ to the database of --jdbc-url (an embedded one always gets them).")
    private boolean applySql;

    @Option(
            names = "--take-slot",
            description = {
                "Consume the pending events in that database's slot into the local Kafka.",
                "No other connector will see them."
            })
    private boolean takeSlot;

    @Option(names = "--postgres-port", paramLabel = "PORT", description = "Port of the embedded PostgreSQL.")
    private @Nullable Integer postgresPort;

    @Option(names = "--kafka-port", paramLabel = "PORT", description = "Port of the broker.")
    private @Nullable Integer kafkaPort;

    @Option(names = "--connect-port", paramLabel = "PORT", description = "Port of the Kafka Connect REST API.")
    private @Nullable Integer connectPort;

    @Option(
            names = "--work-folder",
            paramLabel = "DIR",
            description = "Keep data and logs here (default: a temporary directory, deleted on exit).")
    private @Nullable Path workFolder;

    @Option(
            names = "--monitor-port",
            paramLabel = "PORT",
            description = "Port of the slot monitor. All ports default to a free one.")
    private @Nullable Integer monitorPort;

    /** The monitor's port, or 0 for a free one. */
    public int monitorPort() {
        return monitorPort == null ? 0 : port("--monitor-port", monitorPort);
    }

    /** Whether the stack uses an existing database instead of an embedded one. */
    public boolean usesGivenDatabase() {
        return jdbcUrl != null;
    }

    /** Starts the pipeline that these options ask for, and prints its progress. */
    public OutboxPipeline startPipeline(PrintWriter err) {
        return OutboxPipeline.start(stackOptions(Invocation.home()), consent(), new ConsoleProgress(err));
    }

    /** Warns that the slot retains WAL after the pipeline stops. */
    public void warnAboutSlot(PrintWriter err) {
        if (usesGivenDatabase()) {
            err.println(
                    "The slot 'outbox' stays in your database and retains WAL until a connector reads it. To remove it:"
                            + " SELECT pg_drop_replication_slot('outbox'); DELETE FROM outbox_cdc.outbox_slot WHERE slot_name ="
                            + " 'outbox';");
        }
    }

    public GivenDatabaseConsent consent() {
        return new GivenDatabaseConsent(applySql, takeSlot);
    }

    /**
     * The stack that these options ask for.
     *
     * @throws UsageError when options contradict each other or a value cannot be used
     */
    public StackOptions stackOptions(Path home) {
        if (jdbcUrl != null && postgresPort != null) {
            throw new UsageError(
                    "--jdbc-url and --postgres-port are mutually exclusive: use an existing database or an embedded one.");
        }
        if (jdbcUrl == null && applySql) {
            throw new UsageError("--apply-sql requires --jdbc-url; an embedded database gets the scripts anyway.");
        }
        if (jdbcUrl == null && takeSlot) {
            throw new UsageError("--take-slot requires --jdbc-url; an embedded database has a slot of its own.");
        }
        if (workFolder != null && workFolder.toString().isEmpty()) {
            throw new UsageError("--work-folder is empty; specify a new or empty directory.");
        }
        Stream.of(postgresPort, kafkaPort, connectPort, monitorPort)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .forEach((port, times) -> {
                    if (times > 1) {
                        throw new UsageError(
                                "Port " + port + " is specified " + times + " times; each component needs its own.");
                    }
                });
        checkMonitorPort();
        StackOptions options = StackOptions.of(home);
        if (workFolder != null) {
            options = options.withWorkFolder(workFolder);
        }
        if (postgresPort != null) {
            options = options.withPostgresPort(port("--postgres-port", postgresPort));
        }
        if (kafkaPort != null) {
            options = options.withKafkaPort(port("--kafka-port", kafkaPort));
        }
        if (connectPort != null) {
            options = options.withConnectPort(port("--connect-port", connectPort));
        }
        return jdbcUrl == null ? options : options.withGivenPostgres(given(jdbcUrl));
    }

    /** The monitor starts last, so a busy port would otherwise be found late. */
    private void checkMonitorPort() {
        try {
            new ServerSocket(monitorPort(), 1, InetAddress.getLoopbackAddress()).close();
        } catch (IOException e) {
            throw new UsageError("--monitor-port " + monitorPort + " is not available: " + e.getMessage());
        }
    }

    private PostgresAddress given(String url) {
        PostgresAddress address =
                PostgresAddress.of(DatabaseArgument.address(command, url).url());
        if (address.host().contains(",") || !address.tls().isEmpty()) {
            throw new UsageError(
                    "--jdbc-url: the local pipeline does not support "
                            + (address.host().contains(",")
                                    ? "several hosts"
                                    : "the parameters " + address.tls().keySet())
                            + ". Remove them from the URL and the PG* variables, or use outboxctl deploy with your own worker.");
        }
        return address;
    }

    /**
     * The database of a pipeline that runs already, for which nothing is started.
     *
     * @throws UsageError when it is missing, or another option asks for a start
     */
    public PostgresAddress databaseOfRunningPipeline() {
        if (jdbcUrl == null) {
            throw new UsageError(
                    "--bootstrap-servers needs --jdbc-url: the database to write demo events to. JDBC_URL is not used.");
        }
        boolean start = Stream.of(postgresPort, kafkaPort, connectPort, monitorPort, workFolder)
                .anyMatch(Objects::nonNull);
        if (start || applySql || takeSlot) {
            throw new UsageError(
                    "With --bootstrap-servers nothing is started or prepared; remove --apply-sql, --take-slot,"
                            + " --work-folder and the ports.");
        }
        return PostgresAddress.of(DatabaseArgument.address(command, jdbcUrl).url());
    }

    private int port(String option, int value) {
        if (value < 1 || value > 65535) {
            throw new UsageError(option + " is " + value + "; a port is a number from 1 to 65535.");
        }
        return value;
    }
}
