package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.sql.PipelineNames;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** The options of {@code init} for a secured cluster. */
final class SecureOptions {
    private static final String KAFKA_NAME = "[\\w.-]+";

    @Option(
            names = "--secure",
            required = true,
            description = "For PostgreSQL with TLS, and Kafka with SASL_SSL, SCRAM-SHA-512 and ACLs:"
                    + " also write the Kafka administrator's script and each client's settings.")
    boolean enabled;

    @Option(
            names = "--secrets-dir",
            paramLabel = "DIR",
            description = "The folder with ca.pem and the passwords on each host (default: /opt/kafka/secrets).")
    private String secrets = "/opt/kafka/secrets";

    @Option(
            names = "--consumer",
            paramLabel = "GROUP",
            description = "A consumer group that gets a login of the same name, and is monitored; repeatable.")
    private List<String> consumers = new ArrayList<>();

    /** The values go into a shell script, properties and URLs, so only characters that are plain in all three are accepted. */
    SecuredFiles files(PipelineNames names, Properties worker) {
        if (!secrets.matches("/[\\w./-]+")) {
            throw new UsageError(
                    "--secrets-dir must be an absolute path of letters, digits, dots, hyphens and underscores.");
        }
        if (!consumers.stream()
                .allMatch(group -> group.matches(KAFKA_NAME)
                        && !group.matches(names.name() + "-(worker|connector|monitor|operator|relay)"))) {
            throw new UsageError(
                    "--consumer must consist of letters, digits, dots, hyphens and underscores, and differ from the pipeline's own logins.");
        }
        for (String key : List.of("group.id", "config.storage.topic", "offset.storage.topic", "status.storage.topic")) {
            if (!worker.getProperty(key, "").matches(KAFKA_NAME)) {
                throw new UsageError("--worker-config: the file needs a literal " + key + ", which the ACLs name.");
            }
        }
        return new SecuredFiles(names.name(), secrets.replaceFirst("/+$", ""), worker, consumers);
    }
}
