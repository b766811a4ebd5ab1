package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.TextFile;
import io.outboxcdc.sql.PipelineNames;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** The options of {@code init} for a secured cluster. */
final class SecureOptions {
    static final String SECRETS = "/opt/kafka/secrets";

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
    private String secrets = SECRETS;

    @Option(
            names = "--consumer",
            paramLabel = "GROUP",
            description = "A consumer group that gets a login of the same name, and is monitored; repeatable.")
    private List<String> consumers = new ArrayList<>();

    /** The values go into a shell script, properties and URLs, so only characters that are plain in all three are accepted. */
    String secrets() {
        if (!secrets.matches("/[\\w./-]+")) {
            throw new UsageError(
                    "--secrets-dir must be an absolute path of letters, digits, dots, hyphens and underscores.");
        }
        return secrets.replaceFirst("/+$", "");
    }

    Map<String, String> postgresTls() {
        return new TreeMap<>(Map.of("sslmode", "verify-full", "sslrootcert", secrets() + "/ca.pem"));
    }

    SecuredFiles files(PipelineNames names, Path workerConfig, String passwordFile) {
        if (!Path.of(passwordFile).normalize().startsWith(secrets())) {
            throw new UsageError("--password-file must be in the workers' secrets folder, " + secrets() + ".");
        }
        if (consumers.stream().anyMatch(group -> passwordFile.equals(secrets() + "/" + group + ".password"))) {
            throw new UsageError("A --consumer would share " + passwordFile
                    + " with the connector. Choose another --password-file.");
        }
        Properties worker = read(workerConfig);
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
        return new SecuredFiles(names.name(), secrets(), worker, consumers);
    }

    private static Properties read(Path file) {
        Properties worker = new Properties();
        try {
            worker.load(new StringReader(TextFile.read(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("--worker-config: cannot read " + file + ": " + e.getMessage());
        }
        worker.replaceAll((key, value) -> value.toString().strip());
        return worker;
    }
}
