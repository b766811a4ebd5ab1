package io.outboxcdc.it.delivery;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.StoredBatches;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WorkerExporter;
import io.outboxcdc.it.fixture.WorkerMetrics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.DelayingProxy;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.stack.OutboxPipeline.CONNECTOR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.producer.internals.BuiltInPartitioner.partitionForKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Drains a backlog to distant brokers with the README's file, on the oldest and the newest Connect. */
@Tag("full")
@RequiresProgram("mvn")
@ParameterizedClass(name = "Connect {0}, exactly-once {1}")
@CsvSource({"3.7.2, disabled", "4.4.0, disabled", "3.7.2, enabled", "4.4.0, enabled"})
class GrowingBatchesFaultsIT {

    private static final String TOPIC = "outbox.event.order";
    private static final String SPLIT = "splitting and retrying";
    private static final int BACKLOG = 12_000;
    private static final int LIMIT = 65_536;
    private static final int DEFAULT_BATCH = 16_384;
    private static final Map<String, String> LIMITED = Map.of("max.message.bytes", String.valueOf(LIMIT));

    private static final DelayingProxy PROXY = new DelayingProxy();

    private static WorkerInstallation installation;
    private static OutboxPipeline pipeline;
    private static LocalStack stack;
    private static TestKafka kafka;

    @Parameter(0)
    String version;

    @Parameter(1)
    String exactlyOnce;

    private int logged;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        installation = WorkerInstallation.in(home);
        // Controllers can elect a leader only as super users, so they log in. Clients stay anonymous.
        Map<String, String> acls = Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true",
                "super.users", "User:controller",
                "listener.security.protocol.map", "CLIENTS:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "sasl.mechanism.controller.protocol", "PLAIN",
                "listener.name.controller.sasl.enabled.mechanisms", "PLAIN",
                "listener.name.controller.plain.sasl.jaas.config",
                        PlainLoginModule.class.getName()
                                + " required username=controller password=test user_controller=test;");
        SharedPipeline.stopIdle();
        pipeline = TestStacks.startWithoutConnector(StackOptions.of(home)
                .withSize(new StackSize(2, 1))
                .withDetour(port -> "127.0.0.1:" + PROXY.forward(port))
                .withBrokerSettings(acls, Map.of()));
        stack = pipeline.stack();
        kafka = TestKafka.of(stack);
    }

    @BeforeParameterizedClassInvocation
    static void replaceWorker(String version, String exactlyOnce) throws Exception {
        stack.connectProcess().stop();
        Releases.install(installation, version, Releases.CURRENT);
        Path file = stack.workFolder().resolve("connect/worker.properties");
        Files.writeString(file, "\nexactly.once.source.support=" + exactlyOnce + "\n", StandardOpenOption.APPEND);
        stack.connectProcess().start();
    }

    @BeforeEach
    void distance() throws IOException {
        assertThat(ConnectCalls.plugins(stack.connect()))
                .anyMatch(plugin -> plugin.version().equals(version));
        logged = Files.readString(stack.connectProcess().log()).length();
        PROXY.setRoundTrip(Duration.ofMillis(30));
    }

    @AfterEach
    void reset() throws Exception {
        PROXY.setRoundTrip(Duration.ZERO);
        PROXY.setTimePerByte(Duration.ZERO);
        try (Admin admin = kafka.admin()) {
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        }
        StackReset.removeConnectors(stack.connect());
        StackReset.apply(stack);
    }

    @AfterAll
    static void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
        PROXY.close();
    }

    @Test
    void leadersChangeDuringADrain() throws Exception {
        try (SequencedEvents events = backlog(Map.of(), BACKLOG)) {
            deploy(Map.of());
            awaitBatchAbove(LIMIT);
            awaitSharedBacklog(events);

            PROXY.setRoundTrip(Duration.ofMillis(300));
            await().atMost(SOON).until(() -> {
                events.write(1_000);
                moveLeaders();
                return log().contains("NOT_LEADER_OR_FOLLOWER");
            });
            moveLeaders();
            PROXY.setRoundTrip(Duration.ZERO);

            events.awaitAll();
            assertUndisturbed();
            // Without idempotence, a write that the former leader did not confirm is repeated.
            if (exactlyOnce.equals("enabled")) {
                assertThat(events.duplicates()).isZero();
            }
        }
    }

    @Test
    void aRefusedWriteStopsEveryProducer() throws Exception {
        try (SequencedEvents events = backlog(Map.of(), BACKLOG);
                Admin admin = kafka.admin();
                WorkerMetrics metrics = WorkerMetrics.of(stack.connectProcess())) {
            deploy(Map.of());
            awaitSharedBacklog(events);
            // The distance keeps records waiting in the producers, where they outlast the denial.
            PROXY.setRoundTrip(Duration.ofSeconds(1));
            events.write(BACKLOG);

            deny(AclOperation.WRITE);
            await().atMost(SOON).until(() -> {
                events.write(100);
                return log().contains("TopicAuthorizationException");
            });
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            PROXY.setRoundTrip(Duration.ofMillis(30));

            assertThat(FailedTask.awaitCause(stack.connect(), CONNECTOR)).contains("TopicAuthorizationException");
            await().atMost(SOON).until(() -> metrics.sendingProducers(CONNECTOR) == 0);
            stack.connect().restart(CONNECTOR, false);
            events.awaitAll();
        }
    }

    /** The alert on refused records needs the errors of each. */
    @Test
    void everyProducerIsExported() throws Exception {
        URL exporter = WorkerExporter.attach(stack.connectProcess()).toURL();
        try (SequencedEvents events = backlog(Map.of(), BACKLOG)) {
            deploy(Map.of());
            awaitSharedBacklog(events);

            try (InputStream metrics = exporter.openStream()) {
                assertThat(new String(metrics.readAllBytes(), UTF_8).lines())
                        .filteredOn(line -> line.startsWith("kafka_connect_producer_record_error_total{"))
                        .hasSize(exactlyOnce.equals("enabled") ? 1 : 4)
                        .allMatch(line -> line.contains("connector=\"" + CONNECTOR + "\""))
                        .noneMatch(line -> line.contains("_objectname"));
            }
        }
    }

    /** Keys move, so only each partition has an order. Two producers on one partition would also look like a loss. */
    @Test
    void partitionsAreAddedDuringADrain() throws Exception {
        try (SequencedEvents events = backlog(Map.of(), BACKLOG);
                Admin admin = kafka.admin();
                Topics topics = new Topics(stack.bootstrapServers())) {
            deploy(Map.of("producer.override.metadata.max.age.ms", "1000"));
            awaitSharedBacklog(events);

            admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(5)))
                    .all()
                    .get();
            Map<TopicPartition, OffsetSpec> added = Map.of(new TopicPartition(TOPIC, 4), OffsetSpec.latest());
            await().atMost(SOON)
                    .ignoreExceptionsInstanceOf(ExecutionException.class)
                    .until(() -> {
                        events.write(2_000);
                        return admin.listOffsets(added).all().get().values().stream()
                                .allMatch(end -> end.offset() > 0);
                    });

            await().atMost(SOON).until(() -> Set.copyOf(topics.idsOf(TOPIC)).size() == events.written());
            Map<Integer, List<Integer>> numbers = new HashMap<>();
            for (ConsumerRecord<byte[], byte[]> record : topics.records(TOPIC)) {
                assertThat(record.partition()).isIn(partitionForKey(record.key(), 3), partitionForKey(record.key(), 5));
                String payload = new String(record.value(), UTF_8);
                numbers.computeIfAbsent(record.partition(), _ -> new ArrayList<>())
                        .add(Integer.parseInt(payload, 1, payload.indexOf(' '), 10));
            }
            assertThat(numbers.values())
                    .allSatisfy(partition -> assertThat(partition).isSorted());
            assertUndisturbed();
        }
    }

    @Test
    void batchesGrowWithinAKnownLimit() throws Exception {
        drain(LIMITED, Map.of());

        assertThat(StoredBatches.largest(stack, TOPIC)).isBetween(DEFAULT_BATCH + 1, LIMIT / 2);
    }

    @Test
    void batchesDoNotGrowIfTheLimitIsHidden() throws Exception {
        deny(AclOperation.DESCRIBE_CONFIGS);

        drain(LIMITED, Map.of());

        assertThat(StoredBatches.largest(stack, TOPIC)).isBetween(1, DEFAULT_BATCH);
    }

    @Test
    void aChosenBatchSizeStays() throws Exception {
        drain(Map.of(), Map.of("producer.override.batch.size", String.valueOf(DEFAULT_BATCH)));

        assertThat(StoredBatches.largest(stack, TOPIC)).isBetween(1, DEFAULT_BATCH);
    }

    /** At 200 kB/s, a full request would take five seconds. */
    @Test
    void requestsStayWithinTheirTimeoutOnASlowLink() throws Exception {
        PROXY.setTimePerByte(Duration.ofNanos(5_000));

        try (SequencedEvents events = backlog(Map.of(), 4_000)) {
            deploy(Map.of("producer.override.request.timeout.ms", "2000"));
            events.assertAllArriveOnce();
        }
        assertUndisturbed();
    }

    @Test
    void grownBatchesAreSplitWhenTheLimitIsLowered() throws Exception {
        try (SequencedEvents events = backlog(Map.of(), BACKLOG);
                Admin admin = kafka.admin()) {
            PROXY.setRoundTrip(Duration.ofMillis(200));
            deploy(Map.of());
            awaitBatchAbove(LIMIT);
            awaitSharedBacklog(events);

            // A task that reads the new limit between two transactions has no batch to split.
            deny(AclOperation.DESCRIBE_CONFIGS);
            kafka.configure(TOPIC, "max.message.bytes", String.valueOf(LIMIT));
            await().atMost(SOON).until(() -> log().contains(SPLIT));
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            PROXY.setRoundTrip(Duration.ofMillis(5));

            events.assertAllArriveOnce();
            assertUndisturbed();
        }
    }

    static Map<String, String> settings(LocalStack stack) {
        Map<String, String> settings = ConnectorVariant.shipped(WrongFile.FILE);
        settings.put("database.port", String.valueOf(stack.postgres().port()));
        settings.put("database.dbname", stack.postgres().database());
        settings.put("database.password", stack.cdcPassword());
        return settings;
    }

    private void drain(Map<String, String> topic, Map<String, String> connector) throws Exception {
        try (SequencedEvents events = backlog(topic, 2_000)) {
            deploy(connector);
            events.assertAllArriveOnce();
        }
        assertUndisturbed();
        assertThat(log()).doesNotContain(SPLIT);
    }

    private static SequencedEvents backlog(Map<String, String> settings, int count) throws Exception {
        kafka.createTopics(List.of(new NewTopic(TOPIC, 3, (short) 2).configs(settings)));
        SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 30, 1_000);
        events.write(count);
        return events;
    }

    private static void deploy(Map<String, String> changes) {
        Map<String, String> settings = settings(stack);
        settings.putAll(changes);
        stack.connect().put(CONNECTOR, ConnectorVariant.json(settings));
    }

    private static void awaitBatchAbove(int bytes) {
        await().atMost(SOON).until(() -> {
            stack.connect().status(CONNECTOR).ifPresent(ReportedState::throwIfFailed);
            return StoredBatches.largest(stack, TOPIC) > bytes;
        });
    }

    /** Keeps up the backlog until each partition has a producer of its own. Exactly-once has only one. */
    private void awaitSharedBacklog(SequencedEvents events) throws Exception {
        try (WorkerMetrics metrics = WorkerMetrics.of(stack.connectProcess())) {
            await().atMost(SOON).until(() -> {
                events.write(3_000);
                int producers = metrics.sendingProducers(CONNECTOR);
                return exactlyOnce.equals("enabled") ? producers == 1 : producers >= 3;
            });
        }
    }

    private void assertUndisturbed() throws IOException {
        stack.connect().status(CONNECTOR).orElseThrow().throwIfFailed();
        assertThat(log()).doesNotContain("Cannot grow batches", "Cannot enlarge the send buffer");
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            assertThat(topics.records("outbox.dead-letter")).isEmpty();
        }
    }

    private static void moveLeaders() throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (TopicPartitionInfo partition : kafka.partitions(TOPIC)) {
            List<Integer> leaderLast = partition.replicas().stream()
                    .sorted(Comparator.comparing(replica -> replica.equals(partition.leader())))
                    .map(Node::id)
                    .toList();
            moves.put(
                    new TopicPartition(TOPIC, partition.partition()),
                    Optional.of(new NewPartitionReassignment(leaderLast)));
        }
        try (Admin admin = kafka.admin()) {
            admin.alterPartitionReassignments(moves).all().get();
            admin.electLeaders(ElectionType.PREFERRED, moves.keySet())
                    .partitions()
                    .get();
        }
    }

    private static void deny(AclOperation operation) throws Exception {
        ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL);
        try (Admin admin = kafka.admin()) {
            // A topic's first ACL denies everything else.
            List<AclBinding> acls = List.of(
                    new AclBinding(topic, everyone(AclOperation.ALL, AclPermissionType.ALLOW)),
                    new AclBinding(topic, everyone(operation, AclPermissionType.DENY)));
            admin.createAcls(acls).all().get();
        }
    }

    private static AccessControlEntry everyone(AclOperation operation, AclPermissionType permission) {
        return new AccessControlEntry("User:*", "*", operation, permission);
    }

    private String log() throws IOException {
        return Files.readString(stack.connectProcess().log()).substring(logged);
    }
}
