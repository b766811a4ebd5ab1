package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.arguments.ConnectionSettings.Setting;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.HttpUrl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The URL and credentials of a Kafka Connect cluster. */
public class ConnectArgument {

    private static final String KEY = "connect.url";
    /** The request timeout. It is long, because a Connect cluster responds slowly during a rebalance. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec command;

    @Option(
            names = "--connect-url",
            paramLabel = "URL",
            description = "Kafka Connect REST API, as a URL or host:port (default: CONNECT_URL).")
    private @Nullable String connectUrl;

    @Option(
            names = "--connect-user",
            paramLabel = "USER",
            description =
                    "User for basic authentication (default: CONNECT_USER). The password comes from CONNECT_PASSWORD.")
    private @Nullable String connectUser;

    /** Whether a flag, the environment or the configuration file names a cluster. */
    public boolean isGiven() {
        return setting().isPresent();
    }

    public boolean isGivenByFlag() {
        return connectUrl != null;
    }

    /** Throws {@link UsageError} if the URL is missing or invalid. */
    public URI url() {
        Setting url =
                setting().orElseThrow(() -> new UsageError(ConnectionSettings.missing(Endpoint.CONNECT_URL, KEY)));
        try {
            return HttpUrl.parse(url.value(), "use --connect-user and CONNECT_PASSWORD instead");
        } catch (IllegalArgumentException e) {
            throw new UsageError(url.source() + " " + e.getMessage());
        }
    }

    /** The connector that the environment or the configuration file names. */
    public Optional<String> configuredConnector() {
        return ConnectionSettings.find(command, "OUTBOX_CONNECTOR", "connector");
    }

    /** Reads all connectors, and the offset of this one. */
    public ConnectReader reader(String connector) {
        return new ConnectReader(target(Set.of(connector), Map.of()), PATIENCE);
    }

    public ConnectClient client() {
        return new ConnectClient(url(), user(), password(), ConnectClient.CHANGE_TIMEOUT);
    }

    /** This cluster as the monitor samples it. */
    public ConnectTarget target(Set<String> connectors, Map<String, String> kafka) {
        return new ConnectTarget("main", url(), user(), password(), connectors, kafka, List.of());
    }

    private Optional<Setting> setting() {
        return ConnectionSettings.find(command, connectUrl, Endpoint.CONNECT_URL, KEY);
    }

    private Optional<String> user() {
        return Optional.ofNullable(connectUser)
                .or(() -> ConnectionSettings.find(command, "CONNECT_USER", "connect.user"));
    }

    private Optional<String> password() {
        return ConnectionSettings.find(command, "CONNECT_PASSWORD", "connect.password");
    }
}
