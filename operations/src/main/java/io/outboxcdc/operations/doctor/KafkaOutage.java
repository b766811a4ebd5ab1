package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.kafka.AdvertisedAddresses;
import io.outboxcdc.pipeline.kafka.FirstContact;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** Tells stopped brokers from slow ones. Kafka's client retries a refused connection, and reports both as a timeout. */
final class KafkaOutage {

    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private KafkaOutage() {}

    static Optional<Problem> check(DeploymentRequest request) {
        // On a busy machine, a new JVM's first TLS and SASL handshake can take the whole timeout.
        return request.kafka().flatMap(client -> check(client, 2));
    }

    private static Optional<Problem> check(Properties client, int attempts) {
        String servers = client.getProperty("bootstrap.servers", "");
        try {
            FirstContact.requireReachable(client);
            return Optional.empty();
        } catch (TimeoutException e) {
            if (Stream.of(servers.split(",")).map(String::strip).allMatch(KafkaOutage::refusesConnections)) {
                return finding(
                        "Kafka refuses connections at " + servers,
                        "Start the brokers, or correct --bootstrap-servers.");
            }
            if (attempts > 1) {
                return check(client, attempts - 1);
            }
            return finding(
                    "the request to Kafka at " + servers + " timed out after "
                            + Words.duration(FirstContact.timeout(client)),
                    "If the brokers or this machine are busy, raise --timeout. Otherwise check the brokers, the network and security.protocol.");
        } catch (AdvertisedAddresses.UnreachableException e) {
            return finding(KafkaClients.failure(client, e), AdvertisedAddresses.FIX);
        } catch (KafkaException e) {
            return finding(KafkaClients.failure(client, e), "Correct --bootstrap-servers or --kafka-config.");
        }
    }

    private static boolean refusesConnections(String server) {
        String host = Utils.getHost(server);
        Integer port = Utils.getPort(server);
        if (host == null || port == null) {
            return true;
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }

    private static Optional<Problem> finding(String problem, String fix) {
        return Optional.of(Problem.error("KAFKA", "brokers", problem, fix));
    }
}
