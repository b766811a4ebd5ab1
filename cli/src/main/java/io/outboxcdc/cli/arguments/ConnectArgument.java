package io.outboxcdc.cli.arguments;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.internal.health.PipelineChoice;
import io.outboxcdc.admin.internal.health.StatusObserver;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.cli.arguments.ConnectionSettings.Setting;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.HttpUrl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The URL and credentials of a Kafka Connect cluster. */
public final class ConnectArgument {

    /** How the commands describe the default of {@code --connector}. */
    public static final String DEFAULT_CONNECTOR = " (default: OUTBOX_CONNECTOR, else outbox or the only one).";

    private static final String KEY = "connect.url";
    /** The request timeout. It is long, because a Connect cluster responds slowly during a rebalance. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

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

    private @Nullable String onlyConnector;

    /** Whether a flag, the environment or the configuration file names a cluster. */
    public boolean isGiven() {
        return setting().isPresent();
    }

    public boolean isGivenByFlag() {
        return connectUrl != null;
    }

    /** Throws {@link ParameterException} if the URL is missing or invalid. */
    public URI url() {
        Setting url = setting().orElseThrow(() -> ConnectionSettings.missing(command, Endpoint.CONNECT_URL, KEY));
        try {
            return HttpUrl.parse(url.value(), "use --connect-user and CONNECT_PASSWORD instead");
        } catch (IllegalArgumentException e) {
            throw UsageError.of(command, url.source() + " " + e.getMessage());
        }
    }

    /** The connector that the flag, the environment or the configuration file names. */
    public Optional<String> namedConnector(@Nullable String flag) {
        return Optional.ofNullable(flag).or(() -> ConnectionSettings.find(command, "OUTBOX_CONNECTOR", "connector"));
    }

    /** The named connector, or else the default. Fails if that could be one of several. */
    public String connector(@Nullable String flag) {
        return namedConnector(flag).orElseGet(this::onlyConnector);
    }

    private String onlyConnector() {
        if (onlyConnector == null) {
            CommandSpec running = Objects.requireNonNull(command).commandLine().getCommandSpec();
            // These options describe a pipeline that need not be any connector's.
            boolean described = Stream.of("--slot", "--table", "--connector-config")
                    .anyMatch(running.commandLine().getParseResult()::hasMatchedOption);
            List<String> names = described
                    ? List.of(PipelineChoice.DEFAULT)
                    : PipelineChoice.candidates(
                            setting().map(given -> new ConnectClient(url(), user(), password(), StatusObserver.OUTAGE)),
                            DatabaseArgument.of(running));
            if (names.size() > 1) {
                throw new CommandFailure("There are several pipelines: " + String.join(", ", names)
                        + ". Choose one with --connector or OUTBOX_CONNECTOR.");
            }
            onlyConnector = names.get(0);
        }
        return onlyConnector;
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
