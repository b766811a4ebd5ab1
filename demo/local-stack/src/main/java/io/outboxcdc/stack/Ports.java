package io.outboxcdc.stack;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The loopback ports of one stack. Free ports are chosen below the ephemeral ranges of Linux (from 32768) and macOS
 * (from 49152), so that no outgoing connection takes one before its component starts or while it restarts.
 */
record Ports(
        int postgres,
        List<Integer> kafka,
        List<Integer> kafkaControllers,
        List<Integer> kafkaProxied,
        List<Integer> connect) {

    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_767;
    private static final int CONNECT_MS = 500;
    private static final int ATTEMPTS = 1_000;

    /**
     * Uses the requested ports, and chooses free ones for the rest.
     *
     * @throws StackException if requested ports are in use; the message names all of them
     */
    static Ports choose(StackOptions options) {
        List<String> problems = new ArrayList<>();
        OptionalInt postgres = options.givenPostgres().isPresent() ? OptionalInt.empty() : options.postgresPort();
        check("PostgreSQL", postgres, problems);
        check("Kafka", options.kafkaPort(), problems);
        check("Kafka Connect", options.connectPort(), problems);
        if (!problems.isEmpty()) {
            throw new StackException(String.join("; ", problems)
                    + ". Stop the process that uses it, choose another port, or omit the option.");
        }
        Set<Integer> used = new HashSet<>();
        postgres.ifPresent(used::add);
        options.kafkaPort().ifPresent(used::add);
        options.connectPort().ifPresent(used::add);
        return new Ports(
                postgres.orElseGet(() -> free(used)),
                several(options.size().brokers(), options.kafkaPort(), used),
                several(options.size().brokers(), OptionalInt.empty(), used),
                several(options.size().brokers(), OptionalInt.empty(), used),
                several(options.size().workers(), options.connectPort(), used));
    }

    private static List<Integer> several(int count, OptionalInt first, Set<Integer> used) {
        return IntStream.range(0, count)
                .mapToObj(n -> n == 0 && first.isPresent() ? first.getAsInt() : free(used))
                .toList();
    }

    static String local(int port) {
        return "127.0.0.1:" + port;
    }

    /** The {@code bootstrap.servers} for Kafka clients. */
    String bootstrapServers() {
        return kafka.stream().map(Ports::local).collect(Collectors.joining(","));
    }

    /** Whether something listens on the port. */
    static boolean accepts(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void check(String part, OptionalInt requested, List<String> problems) {
        if (requested.isPresent() && !isFree(requested.getAsInt())) {
            problems.add("Port %d for %s is taken".formatted(requested.getAsInt(), part));
        }
    }

    private static int free(Set<Integer> used) {
        RandomGenerator random = RandomGenerator.getDefault();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = random.nextInt(LOWEST, HIGHEST + 1);
            if (isFree(port) && used.add(port)) {
                return port;
            }
        }
        throw new StackException("No free port found between %d and %d.".formatted(LOWEST, HIGHEST));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
