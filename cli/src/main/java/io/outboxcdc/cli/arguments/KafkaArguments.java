package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.PostgresUrl;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** The Kafka of a pipeline that runs. */
public final class KafkaArguments {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--bootstrap-servers",
            paramLabel = "HOST:PORT",
            description = "The Kafka servers, unless the file of --kafka-config names them.")
    private @Nullable String bootstrapServers;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "Properties for Kafka clients, such as security.protocol and sasl.jaas.config.")
    private @Nullable Path kafkaConfig;

    /** Whether there is any word of a Kafka. */
    public boolean areGiven() {
        return bootstrapServers != null || kafkaConfig != null;
    }

    /**
     * Properties for Kafka clients, with {@code bootstrap.servers} among them.
     *
     * @throws ParameterException when the servers are missing, or the file cannot be read
     */
    public Properties client() {
        Properties client = new Properties();
        if (kafkaConfig != null) {
            try (Reader file = Files.newBufferedReader(kafkaConfig, StandardCharsets.UTF_8)) {
                client.load(file);
            } catch (IOException | IllegalArgumentException e) {
                throw usage("--kafka-config: the file " + kafkaConfig + " cannot be read: "
                        + e.getClass().getSimpleName());
            }
        }
        if (bootstrapServers != null) {
            // Kafka's client quotes an address that it cannot use.
            if (bootstrapServers.contains("@") || PostgresUrl.hasPassword(bootstrapServers)) {
                throw usage(
                        "--bootstrap-servers seems to hold a password. Expected HOST:PORT; credentials go into the file of --kafka-config.");
            }
            client.setProperty(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
        }
        if (!client.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            throw usage("--bootstrap-servers is missing, and so is bootstrap.servers in a file of --kafka-config.");
        }
        return client;
    }

    private ParameterException usage(String message) {
        return UsageError.of(command, message);
    }
}
