package io.outboxcdc.operations.doctor;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A broker receives about one socket buffer per round trip from a producer, however large its batches are. */
public final class ReceiveBuffer {

    private static final String SETTING = "socket.receive.buffer.bytes";

    /** Below this, the buffer limits a drain before the worker does. */
    private static final long NEEDED_BYTES_PER_SECOND = 20_000_000;

    private static final int HANDSHAKES = 3;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private ReceiveBuffer() {}

    /** Empty unless the buffer is a limit at this machine's distance. Other checks report a Kafka that cannot be read. */
    public static Optional<Problem> check(Map<?, ?> client) throws InterruptedException {
        try {
            Admin admin = Admin.create(KafkaClients.withTimeout(
                    client, KafkaClients.timeout(client).orElse(KafkaClients.TIMEOUT)));
            try {
                return check(admin);
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException | IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Problem> check(Admin admin) throws InterruptedException, IOException {
        Node broker = KafkaClients.answer(admin.describeCluster().nodes())
                .flatMap(brokers -> brokers.stream().findFirst())
                .orElse(null);
        if (broker == null) {
            return Optional.empty();
        }
        Duration roundTrip = roundTrip(broker);
        return KafkaClients.configs(admin, ConfigResource.Type.BROKER, List.of(broker.idString())).values().stream()
                .findFirst()
                .map(config -> config.get(SETTING))
                .flatMap(entry -> Optional.ofNullable(entry.value()))
                .flatMap(bytes -> evaluate(Long.parseLong(bytes.strip()), roundTrip));
    }

    /** A note only, because the workers may be nearer to the brokers than this machine. */
    static Optional<Problem> evaluate(long bufferBytes, Duration roundTrip) {
        double bytesPerSecond = bufferBytes * 1e9 / roundTrip.toNanos();
        if (bufferBytes < 0 || bytesPerSecond >= NEEDED_BYTES_PER_SECOND) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                SETTING,
                Problem.Level.INFO,
                "brokers",
                "a round trip from this machine takes " + roundTrip.toMillis() + " ms, so " + SETTING + "="
                        + bufferBytes + " limits a producer here to about " + Math.round(bytesPerSecond / 1_000)
                        + " kB/s for each broker",
                "If the workers are as distant, and a backlog must drain faster, set " + SETTING
                        + "=-1 on the brokers and restart them."));
    }

    /** The quickest TCP handshake. Unlike a request, it does not depend on the broker's load. */
    private static Duration roundTrip(Node broker) throws IOException {
        InetSocketAddress address = new InetSocketAddress(broker.host(), broker.port());
        long quickest = Long.MAX_VALUE;
        for (int i = 0; i < HANDSHAKES; i++) {
            try (Socket socket = new Socket()) {
                long start = System.nanoTime();
                socket.connect(address, CONNECT_TIMEOUT_MILLIS);
                quickest = Math.min(quickest, System.nanoTime() - start);
            }
        }
        return Duration.ofNanos(quickest);
    }
}
