package io.outboxcdc.stack;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Uuid;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A Kafka node in KRaft's combined mode: a broker that is also a member of the stack's controller quorum. */
final class KafkaBroker {

    static final String NAME = "Kafka";
    static final String ARCHIVE = "kafka";
    private static final int PROBE_MS = 5_000;

    private final int node;
    private final Path folder;
    private final Ports ports;
    private final StackSize size;
    private final JavaCommand java;
    private final JvmProfile jvms;
    private final PartSettings overrides;
    private final String clusterId;
    private final String workersAddress;

    private KafkaBroker(
            int node,
            Path workFolder,
            Ports ports,
            JavaCommand java,
            StackOptions options,
            String clusterId,
            DelayingProxy proxy) {
        this.node = node;
        this.folder = node == 1 ? folder(workFolder) : workFolder.resolve("kafka-" + node);
        this.ports = ports;
        this.size = options.size();
        this.java = java;
        this.jvms = options.jvms();
        this.overrides = options.settings();
        this.clusterId = clusterId;
        workersAddress = overrides.proxied() ? Ports.local(proxy.forward(proxiedPort())) : address();
    }

    /** All brokers of a stack. */
    static List<KafkaBroker> all(
            Path workFolder, Ports ports, JavaCommand java, StackOptions options, DelayingProxy proxy) {
        String clusterId = Uuid.randomUuid().toString();
        return IntStream.rangeClosed(1, options.size().brokers())
                .mapToObj(node -> new KafkaBroker(node, workFolder, ports, java, options, clusterId, proxy))
                .toList();
    }

    static Path folder(Path workFolder) {
        return workFolder.resolve("kafka");
    }

    ChildProcess process(WorkFolder workFolder, Guardian guardian) {
        Path properties = folder.resolve("broker.properties");
        PropertiesFile.write(properties, settings());
        List<String> command = new ArrayList<>(
                java.running("io.outboxcdc.broker.BrokerMain", ARCHIVE, folder, jvms.brokerHeap(), jvms.flags()));
        command.add(properties.toString());
        command.add(clusterId);
        String name = node == 1 ? NAME : NAME + " " + node;
        Path log = workFolder.log(folder.getFileName().toString());
        Part part = new Part(name, () -> command, Map.of(), folder, log, this::isReady, "TERM", "KILL");
        return new ChildProcess(part, guardian);
    }

    private Properties settings() {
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
        if (overrides.proxied()) {
            Map.of(
                            "listeners",
                            "PROXIED://" + Ports.local(proxiedPort()),
                            "advertised.listeners",
                            "PROXIED://" + workersAddress,
                            "listener.security.protocol.map",
                            "PROXIED:PLAINTEXT")
                    .forEach((name, entry) -> settings.put(name, settings.get(name) + "," + entry));
        }
        settings.putAll(overrides.broker());
        return settings;
    }

    /** Where workers and relays connect. */
    String workersAddress() {
        return workersAddress;
    }

    private int proxiedPort() {
        return ports.kafkaProxied().get(node - 1);
    }

    private String address() {
        return Ports.local(port());
    }

    private int port() {
        return ports.kafka().get(node - 1);
    }

    private String controller(int voter) {
        return Ports.local(ports.kafkaControllers().get(voter - 1));
    }

    private boolean isReady() {
        Map<String, Object> client = new HashMap<>(overrides.brokerClient());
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
