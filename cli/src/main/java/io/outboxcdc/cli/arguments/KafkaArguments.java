package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.arguments.ConnectionSettings.Setting;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.service.TextFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** The brokers and client properties of a Kafka cluster. */
public final class KafkaArguments {
    private static final String PREFIX = "kafka.";
    private static final String SERVERS = "bootstrap.servers";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--bootstrap-servers",
            paramLabel = "HOST:PORT",
            description = "Kafka brokers (default: from --kafka-config, or KAFKA_BOOTSTRAP_SERVERS).")
    private @Nullable String bootstrapServers;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "Kafka client properties, such as security.protocol and sasl.jaas.config.")
    private @Nullable Path kafkaConfig;

    private @Nullable String kafkaConfigText;

    /** Whether a flag, the environment or the configuration file names a cluster. */
    public boolean areGiven() {
        return areGivenByFlag() || servers(null).isPresent();
    }

    public boolean areGivenByFlag() {
        return bootstrapServers != null || kafkaConfig != null;
    }

    /**
     * Client properties, including {@code bootstrap.servers}.
     *
     * @throws UsageError if the brokers are missing or a file cannot be read
     */
    public Properties client() {
        Properties client = clientFile();
        Setting servers = servers(bootstrapServers == null ? client.getProperty(SERVERS) : bootstrapServers)
                .orElseThrow(() ->
                        new UsageError(ConnectionSettings.missing(Endpoint.KAFKA_BOOTSTRAP_SERVERS, PREFIX + SERVERS)));
        // Validate the addresses here, because they could contain a secret. Kafka's client quotes an invalid address in
        // its error.
        if (servers.value().contains("@") || PostgresUrl.hasPassword(servers.value())) {
            throw new UsageError(servers.source()
                    + " appears to contain a password. Use HOST:PORT, and put credentials in --kafka-config.");
        }
        client.setProperty(SERVERS, servers.value());
        ConnectionSettings.file(command).forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                client.putIfAbsent(key.substring(PREFIX.length()), value);
            }
        });
        return client;
    }

    /** Fails if a cluster is given, and the database records another one for the pipeline. */
    public void requireOwn(DatabaseAddress database, OutboxTables outbox, List<String> slots) {
        AddressCheck.refuse(optional().flatMap(client -> new AddressCheck(database).ofKafka(outbox, slots, client)));
    }

    /** The client properties, if a cluster is given. */
    public Optional<Properties> optional() {
        return areGiven() ? Optional.of(client()) : Optional.empty();
    }

    private Optional<Setting> servers(@Nullable String flag) {
        return ConnectionSettings.find(command, flag, Endpoint.KAFKA_BOOTSTRAP_SERVERS, PREFIX + SERVERS);
    }

    private Properties clientFile() {
        Properties client = new Properties();
        try {
            // The file is read only once, because it may be a pipe.
            if (kafkaConfigText == null) {
                kafkaConfigText = kafkaConfig == null ? "" : TextFile.read(kafkaConfig);
            }
            client.load(new StringReader(kafkaConfigText));
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("--kafka-config: the file " + kafkaConfig + " cannot be read: " + e.getMessage());
        }
        return client;
    }
}
