package io.outboxcdc.it.security;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** An update must not stop a working connector whose Kafka login may not write the new heartbeat topic. */
@Tag("full")
@RequiresProgram("openssl")
class ConnectorLoginIT {

    private static final String EVENTS = "outbox.event.invoice";
    private static final List<UUID> WRITTEN = new ArrayList<>();

    @TempDir
    private static Path folder;

    @AutoClose
    private static SecuredPipeline secured;

    @BeforeAll
    static void start() throws Exception {
        secured = SecuredPipeline.start(folder);
    }

    @Test
    void anUpdateIsRefusedUntilTheConnectorsLoginHasThePrintedAcls() throws Exception {
        Map<String, String> settings = secured.connector();
        deploy(settings, "outbox-operator").expect(0);
        deliverOne();
        // This login may write its topics, but not read them.
        deploy(settings, "outbox-connector", "--dry-run").expect(0);

        settings.put("topic.heartbeat.prefix", "own-beats");

        deploy(settings, "outbox-operator", "--dry-run").expect(0);
        obeyRefusal(settings, "outbox-connector");
    }

    @Test
    void soIsOneOfAConnectorWithTheWorkersLogin() throws Exception {
        copyAcls("User:outbox-connector", "User:outbox-worker");
        giveConnectorsTheWorkersLogin();
        Map<String, String> settings = secured.connector();
        settings.keySet().removeIf(name -> name.matches(".*\\.override\\.(ssl|sasl|security).*"));
        deploy(settings, "outbox-operator").expect(0);
        deliverOne();

        settings.put("topic.heartbeat.prefix", "worker-beats");

        deploy(settings, "outbox-operator", "--dry-run").expect(0);
        obeyRefusal(settings, "outbox-worker");
    }

    @Test
    void aLoginThatMayNotCreateTopicsDeliversOnceAnAdministratorHasCreatedThem() throws Exception {
        String heartbeats = "fixed-beats.outbox";
        Map<String, String> settings = secured.connector();
        settings.put("topic.heartbeat.prefix", "fixed-beats");
        try (Admin admin = administrator()) {
            ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, heartbeats, PatternType.LITERAL);
            AccessControlEntry write =
                    new AccessControlEntry("User:outbox-connector", "*", AclOperation.WRITE, AclPermissionType.ALLOW);
            admin.createAcls(List.of(new AclBinding(topic, write))).all().get();

            assertThat(deploy(settings, "outbox-connector").expect(1).errors()).contains("[KAFKA_ACL]", heartbeats);
            admin.createTopics(List.of(new NewTopic(heartbeats, 1, (short) 1)))
                    .all()
                    .get();
        }

        deploy(settings, "outbox-connector").expect(0);
        deliverOne();
    }

    private static void obeyRefusal(Map<String, String> settings, String login) throws Exception {
        String refusal = deploy(settings, login).expect(1).errors();
        assertThat(refusal).contains("is not deployed", "[KAFKA_ACL]");
        deliverOne();

        KafkaScripts.run(
                folder,
                List.of(refusal.substring(refusal.indexOf("kafka-acls.sh"))
                        .replace("BROKER", secured.stack().bootstrapServers())
                        .replace(
                                "ADMIN.properties",
                                folder.resolve("admin.properties").toString())),
                Map.of());

        deploy(settings, login).expect(0);
        deliverOne();
    }

    private static CommandResult deploy(Map<String, String> settings, String login, String... flags) throws Exception {
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        Stream<String> line = Stream.of(
                "deploy",
                file.toString(),
                "--jdbc-url=" + secured.postgres().jdbcUrl(),
                "--wait=2m",
                "--connect-url=" + secured.stack().connectUrl(),
                "--kafka-config=" + secured.clientFile(login));
        return Outboxctl.run(Map.of(), Stream.concat(line, Stream.of(flags)).toArray(String[]::new));
    }

    private static void deliverOne() throws Exception {
        UUID id = new OutboxTable(secured.postgres()).insert(OutboxRow.of("invoice"));
        WRITTEN.add(id);
        try (Topics topics = new Topics(secured.client("outbox-operator"), () -> {})) {
            topics.await(EVENTS, id, SOON);
            assertThat(topics.idsOf(EVENTS)).isEqualTo(WRITTEN);
        }
    }

    private static void giveConnectorsTheWorkersLogin() throws Exception {
        Map<String, String> clients = new HashMap<>();
        for (String client : List.of("producer.", "consumer.", "admin.")) {
            secured.client("outbox-worker").forEach((name, value) -> clients.put(client + name, value));
        }
        clients.keySet().removeIf(name -> !name.matches("\\w+\\.(ssl|sasl|security).*"));
        secured.stack().connectProcess().stop();
        Files.writeString(
                secured.stack().workFolder().resolve("connect/worker.properties"),
                "\n" + SecuredPipeline.text(clients),
                StandardOpenOption.APPEND);
        secured.stack().connectProcess().start();
    }

    private static Admin administrator() throws IOException {
        Map<String, Object> client =
                new HashMap<>(SecuredPipeline.properties(Files.readString(folder.resolve("admin.properties"))));
        client.put("bootstrap.servers", secured.stack().bootstrapServers());
        return Admin.create(client);
    }

    private static void copyAcls(String from, String to) throws Exception {
        try (Admin admin = administrator()) {
            admin.createAcls(admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                            .filter(acl -> acl.entry().principal().equals(from))
                            .map(acl -> new AclBinding(
                                    acl.pattern(),
                                    new AccessControlEntry(
                                            to,
                                            "*",
                                            acl.entry().operation(),
                                            acl.entry().permissionType())))
                            .toList())
                    .all()
                    .get();
        }
    }
}
