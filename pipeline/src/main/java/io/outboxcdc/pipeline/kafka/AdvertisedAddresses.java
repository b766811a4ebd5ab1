package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A client uses its bootstrap address only to learn the brokers' own. If it reaches none of those, it retries in silence. */
public final class AdvertisedAddresses {

    public static final String FIX =
            "Run this where that address is reachable, or correct the brokers' advertised.listeners.";

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final int BROKERS_TRIED = 3;

    /** The bootstrap address is right. */
    public static final class UnreachableException extends KafkaException {
        private static final long serialVersionUID = 1;

        private UnreachableException(List<String> addresses) {
            super("the brokers advertise " + String.join(", ", addresses)
                    + ", which this machine cannot reach (advertised.listeners)");
        }
    }

    private AdvertisedAddresses() {}

    static void requireReachable(KafkaConsumer<?, ?> consumer, Map<?, ?> client) {
        List<Node> leaders = KafkaClients.topics(consumer).values().stream()
                .flatMap(List::stream)
                .map(PartitionInfo::leader)
                .filter(leader -> Objects.nonNull(leader) && !leader.isEmpty())
                .distinct()
                .toList();
        List<String> addresses = leaders.stream()
                .map(leader -> leader.host() + ":" + leader.port())
                .toList();
        String bootstrap = String.valueOf(client.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
        if (!leaders.isEmpty()
                && Stream.of(bootstrap.split(",", -1)).map(String::strip).noneMatch(addresses::contains)
                && leaders.stream().limit(BROKERS_TRIED).noneMatch(AdvertisedAddresses::accepts)) {
            throw new UnreachableException(
                    addresses.stream().limit(BROKERS_TRIED).toList());
        }
    }

    private static boolean accepts(Node broker) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(broker.host(), broker.port()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
