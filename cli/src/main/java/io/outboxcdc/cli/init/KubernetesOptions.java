package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.PostgresUrl;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The options of {@code init --kubernetes}. No address comes from the environment, because pods use other ones than a workstation. */
final class KubernetesOptions {

    private static final String SERVER = "([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}";

    @Option(
            names = "--kubernetes",
            required = true,
            description = "Also write manifests for Strimzi, the monitor and slot recovery.")
    boolean enabled;

    @Option(
            names = "--registry",
            paramLabel = "REGISTRY",
            description = "The registry of their images (default: registry.example.com).")
    private String registry = KubernetesFiles.Addresses.SHIPPED.registry();

    @Option(
            names = "--pod-brokers",
            paramLabel = "HOST:PORT",
            description = "Kafka, as pods reach it (default: my-cluster-kafka-bootstrap:9092).")
    private String brokers = KubernetesFiles.Addresses.SHIPPED.brokers();

    @Option(
            names = "--pod-database",
            paramLabel = "URL",
            description = "The primary, as pods reach it (default: postgres:5432/shop).")
    private String database = KubernetesFiles.Addresses.SHIPPED.jdbcUrl();

    KubernetesFiles files(PipelineFiles pipeline, Path home) throws IOException {
        require(
                pipeline.names().name().matches("[a-z0-9-]*[a-z0-9]"),
                "--name cannot contain an underscore or end in a hyphen with --kubernetes, because it names resources.");
        return new KubernetesFiles(pipeline, addresses(), home, PluginArchive.in(home));
    }

    /**
     * Validates the addresses. The accepted values need no escaping in quoted YAML, a URL or a shell. Errors quote none, since
     * one could hold a password.
     */
    private KubernetesFiles.Addresses addresses() {
        String prefix = registry.replaceAll("^https?://|/+$", "");
        require(
                prefix.matches("\\w[\\w.-]*(:\\d+)?(/[a-z0-9._-]+)*"),
                "--registry must be a host with an optional lower-case path, such as registry.example.com/shop.");
        String servers = brokers.strip().replaceAll("\\s*,\\s*", ",");
        require(
                servers.matches(SERVER + "(," + SERVER + ")*"),
                "--pod-brokers must be a comma-separated list of host:port.");
        String usage =
                "--pod-database must name one host and a database, such as postgres:5432/shop, without a login or"
                        + " parameters. The logins come from Secrets.";
        PostgresUrl url;
        try {
            url = PostgresUrl.parse(database.contains("://") ? database : "postgresql://" + database, Map.of());
        } catch (IllegalArgumentException e) {
            throw new UsageError(usage);
        }
        String server = String.join(",", url.servers());
        require(
                server.matches(SERVER)
                        && url.parameters().isEmpty()
                        && url.database().matches("[\\p{L}\\w.-]+"),
                usage);
        int colon = server.lastIndexOf(':');
        return new KubernetesFiles.Addresses(
                prefix, servers, server.substring(0, colon), server.substring(colon + 1), url.database());
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw new UsageError(message);
        }
    }
}
