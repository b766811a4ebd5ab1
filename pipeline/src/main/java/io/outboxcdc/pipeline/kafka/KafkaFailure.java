package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a request to Kafka failed, for every program. The exception's type decides. Kafka's client retries a refused connection in
 * silence, so after a timeout this tries the addresses itself.
 */
public final class KafkaFailure {

    private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(3);
    private static final int BROKERS_TRIED = 3;

    private enum Contact {
        ACCEPTED,
        REFUSED,
        FAILED
    }

    /** The bootstrap address is right. */
    private static final class UnreachableException extends KafkaException {
        private static final long serialVersionUID = 1;

        UnreachableException(List<String> addresses) {
            super("the brokers advertise " + String.join(", ", addresses)
                    + ", which this machine cannot reach (advertised.listeners)");
        }
    }

    private KafkaFailure() {}

    /** Quotes the client's error. It has no steps unless the cause is known. */
    public static Problem problem(Map<?, ?> client, KafkaException failure) {
        String servers = Objects.toString(client.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG), "");
        List<Throwable> chain = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList();
        // A failure to create the client has its reason in the cause.
        String quote = (failure.getCause() instanceof KafkaException cause ? cause : failure).getMessage();
        if (chain.stream().noneMatch(TimeoutException.class::isInstance)) {
            Optional<String> advice = KafkaAcls.missing(client, failure)
                    .or(() -> chain.stream()
                            .flatMap(cause -> advice(cause).stream())
                            .findFirst());
            return Problem.error("KAFKA", "brokers", "Kafka cannot be read at " + servers + ": " + quote, advice);
        }
        if (refusesConnections(client)) {
            return Problem.error(
                    "KAFKA",
                    "brokers",
                    "Kafka refuses connections at " + servers,
                    "Start the brokers, or correct the bootstrap servers.");
        }
        String limit = KafkaClients.timeout(client)
                .map(time -> " after " + Words.duration(time))
                .orElse("");
        return Problem.error(
                "KAFKA",
                "brokers",
                "Kafka does not answer at " + servers + ": the request timed out" + limit + " (" + quote + ")",
                "Check the brokers, the network and security.protocol. If they or this machine are busy, raise --timeout,"
                        + " or default.api.timeout.ms in the client's settings.");
    }

    /**
     * Throws {@link KafkaException} if no leader of these topics, which the client has just listed, accepts a connection. A client uses
     * its bootstrap address only to learn the brokers' own, and retries those in silence.
     */
    public static void requireReachableLeaders(Map<?, ?> client, Map<String, List<PartitionInfo>> topics) {
        List<String> leaders = topics.values().stream()
                .flatMap(List::stream)
                .map(PartitionInfo::leader)
                .filter(leader -> Objects.nonNull(leader) && !leader.isEmpty())
                .map(leader -> Utils.formatAddress(leader.host(), leader.port()))
                .distinct()
                .toList();
        List<String> bootstrap = bootstrap(client);
        List<String> tried = leaders.stream().limit(BROKERS_TRIED).toList();
        if (!tried.isEmpty()
                && !bootstrap.isEmpty()
                && Collections.disjoint(bootstrap, leaders)
                && tried.stream().noneMatch(leader -> contact(leader, BROKER_TIMEOUT) == Contact.ACCEPTED)) {
            throw new UnreachableException(tried);
        }
    }

    static boolean refusesConnections(Map<?, ?> client) {
        List<String> servers = bootstrap(client);
        return !servers.isEmpty()
                && servers.stream().allMatch(server -> contact(server, BOOTSTRAP_TIMEOUT) == Contact.REFUSED);
    }

    private static Optional<String> advice(Throwable cause) {
        return Optional.ofNullable(
                switch (cause) {
                    case UnreachableException _ ->
                        "Run this where that address is reachable, or correct the brokers' advertised.listeners.";
                    case SslAuthenticationException _ -> "Correct the client's ssl settings, such as its trust store.";
                    case AuthenticationException _ -> "Correct the client's sasl.mechanism and sasl.jaas.config.";
                    case ConfigException _ -> "Correct --bootstrap-servers, or the client's settings.";
                    default -> null;
                });
    }

    private static List<String> bootstrap(Map<?, ?> client) {
        String servers = Objects.toString(client.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG), "");
        return Stream.of(servers.split(","))
                .map(String::strip)
                .filter(server -> !server.isEmpty())
                .toList();
    }

    private static Contact contact(String server, Duration timeout) {
        String host = Utils.getHost(server);
        Integer port = Utils.getPort(server);
        if (host == null || port == null) {
            return Contact.FAILED;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
            return Contact.ACCEPTED;
        } catch (IOException e) {
            return e instanceof ConnectException ? Contact.REFUSED : Contact.FAILED;
        }
    }
}
