package io.outboxcdc.stack;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Uuid;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A Kafka node in KRaft's combined mode: a broker that is also a member of the stack's controller quorum.
 *
 * @param workersAddress where workers and relays connect
 */
record KafkaBroker(int node, StackContext stack, String clusterId, String workersAddress) {

    static final String NAME = "Kafka";
    static final String ARCHIVE = "kafka";
    private static final int PROBE_MS = 5_000;

    /** All brokers of a stack. */
    static List<KafkaBroker> all(StackContext stack) {
        String clusterId = Uuid.randomUuid().toString();
        List<String> addresses = stack.options()
                .settings()
                .detour()
                .map(detour ->
                        stack.ports().kafkaProxied().stream().map(detour::apply).toList())
                .orElseGet(
                        () -> stack.ports().kafka().stream().map(Ports::local).toList());
        return IntStream.rangeClosed(1, addresses.size())
                .mapToObj(node -> new KafkaBroker(node, stack, clusterId, addresses.get(node - 1)))
                .toList();
    }

    static Path folder(Path workFolder) {
        return workFolder.resolve("kafka");
    }

    ChildProcess process() {
        Path work = stack.workFolder().path();
        Path folder = node == 1 ? folder(work) : work.resolve("kafka-" + node);
        Path properties = folder.resolve("broker.properties");
        PropertiesFile.write(properties, settings(folder));
        JvmProfile jvms = stack.options().jvms();
        Supplier<List<String>> command = () -> stack.java()
                .running(
                        "io.outboxcdc.broker.BrokerMain",
                        ARCHIVE,
                        folder,
                        jvms.brokerHeap(),
                        jvms.flags(),
                        properties.toString(),
                        clusterId);
        return stack.jvm(node == 1 ? NAME : NAME + " " + node, folder, command, Map.of(), this::isReady);
    }

    private Properties settings(Path folder) {
        StackSize size = stack.options().size();
        PartSettings overrides = stack.options().settings();
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                Integer.toString(node),
                "listeners",
                "CLIENTS://%s,CONTROLLER://%s".formatted(address(), controller(node)),
                "advertised.listeners",
                "CLIENTS://" + address(),
                "inter.broker.listener.name",
                "CLIENTS",
                "listener.security.protocol.map",
                "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                IntStream.rangeClosed(1, size.brokers())
                        .mapToObj(voter -> voter + "@" + controller(voter))
                        .collect(Collectors.joining(",")),
                "log.dirs",
                folder.resolve("data").toString()));
        settings.putAll(Map.of(
                "num.partitions", "3",
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3",
                "share.coordinator.state.topic.num.partitions", "1"));
        String replicas = Integer.toString(size.replicas());
        String inSync = Integer.toString(size.replicasInSync());
        settings.putAll(Map.of(
                "default.replication.factor", replicas,
                "min.insync.replicas", inSync,
                "offsets.topic.replication.factor", replicas,
                "transaction.state.log.replication.factor", replicas,
                "transaction.state.log.min.isr", inSync,
                "share.coordinator.state.topic.replication.factor", replicas,
                "share.coordinator.state.topic.min.isr", inSync));
        // Groups rebalance without an initial delay, and their members may use short session timeouts.
        settings.putAll(Map.of("group.initial.rebalance.delay.ms", "0", "group.min.session.timeout.ms", "1000"));
        // A restarted broker can register only after its previous session expires, which takes 9 s by default.
        settings.putAll(Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500"));
        // The default of 128 MiB would take half of the heap.
        settings.put("log.cleaner.dedupe.buffer.size", "8388608");
        if (overrides.detour().isPresent()) {
            Map.of(
                            "listeners",
                            "PROXIED://"
                                    + Ports.local(stack.ports().kafkaProxied().get(node - 1)),
                            "advertised.listeners",
                            "PROXIED://" + workersAddress,
                            "listener.security.protocol.map",
                            "PROXIED:PLAINTEXT")
                    .forEach((name, entry) -> settings.put(name, settings.get(name) + "," + entry));
        }
        settings.putAll(overrides.broker());
        return settings;
    }

    private String address() {
        return Ports.local(port());
    }

    private int port() {
        return stack.ports().kafka().get(node - 1);
    }

    private String controller(int voter) {
        return Ports.local(stack.ports().kafkaControllers().get(voter - 1));
    }

    private boolean isReady() {
        Map<String, Object> client = new HashMap<>(stack.options().settings().brokerClient());
        client.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, address());
        client.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PROBE_MS);
        client.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, PROBE_MS);
        if (!Ports.accepts(port())) {
            return false;
        }
        try (Admin admin = Admin.create(client)) {
            // The node list omits a fenced broker, and a broker is fenced until it has started.
            return admin.describeCluster(new DescribeClusterOptions().timeoutMs(PROBE_MS)).nodes().get().stream()
                    .anyMatch(found -> found.id() == node);
        } catch (ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
