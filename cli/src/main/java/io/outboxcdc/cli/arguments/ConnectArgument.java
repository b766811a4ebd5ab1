package io.outboxcdc.cli.arguments;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.monitor.read.ConnectReader;
import io.outboxcdc.monitor.read.ConnectTarget;
import io.outboxcdc.stack.ConnectRest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A Kafka Connect cluster, and who asks it. */
public final class ConnectArgument {

    private static final String PASSWORD = "CONNECT_PASSWORD";
    /** A cluster that rebalances answers late. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(names = "--connect-url", paramLabel = "URL", description = "The REST interface of Kafka Connect.")
    private @Nullable URI connectUrl;

    @Option(
            names = "--connect-user",
            paramLabel = "USER",
            description =
                    "The user for it, if it asks for one; the password is the environment variable CONNECT_PASSWORD.")
    private @Nullable String connectUser;

    public boolean isGiven() {
        return connectUrl != null;
    }

    /** Throws {@link ParameterException} when none was given, or something else */
    public URI url() {
        if (connectUrl == null || connectUrl.getHost() == null) {
            throw UsageError.of(
                    command,
                    connectUrl == null
                            ? "--connect-url is missing."
                            : "--connect-url is no URL. Give one such as http://localhost:8083.");
        }
        if (connectUrl.getUserInfo() != null) {
            throw UsageError.of(
                    command,
                    "--connect-url has a login in it, which would be shown. Give --connect-user, and the password in"
                            + " the environment variable " + PASSWORD + ".");
        }
        return connectUrl;
    }

    /** Reads all connectors, and the offset of this one. */
    public ConnectReader reader(String connector) {
        return new ConnectReader(
                new ConnectTarget(
                        "given",
                        url(),
                        Optional.ofNullable(connectUser),
                        Optional.ofNullable(Invocation.environment(command).get(PASSWORD)),
                        Set.of(connector),
                        Map.of(),
                        List.of()),
                PATIENCE);
    }

    public ConnectClient client() {
        return new ConnectClient(
                url(),
                Optional.ofNullable(connectUser),
                Optional.ofNullable(Invocation.environment(command).get(PASSWORD)),
                ConnectClient.CHANGE_TIMEOUT);
    }

    /** Changes connectors. */
    public ConnectRest rest() {
        return connectUser == null
                ? new ConnectRest(url())
                : new ConnectRest(
                        url(),
                        connectUser,
                        Optional.ofNullable(Invocation.environment(command).get(PASSWORD))
                                .orElse(""));
    }
}
