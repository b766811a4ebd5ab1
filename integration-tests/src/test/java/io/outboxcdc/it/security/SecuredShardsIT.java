package io.outboxcdc.it.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.model.Shard;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Two shards with exactly the documented ACLs. The installed programs log in through a plugin in an extra jar. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RequiresProgram({"openssl", "tar"})
@Tag("full")
class SecuredShardsIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "outbox.event.invoice";
    private static final Shard SECOND = Shard.of("outbox_2_of_2");

    @TempDir
    private static Path folder;

    private static SecuredPipeline secured;
    private static ShardedStack sharded;
    private static OutboxTable outbox;
    private static InstalledArchive archive;
    private static Topics topics;
    private static UUID delivered;

    @BeforeAll
    static void start() throws Exception {
        archive = InstalledArchive.unpack(folder);
        String entry = TokenLogin.class.getName().replace('.', '/') + ".class";
        Path jar = Files.createDirectory(folder.resolve("extra jars")).resolve("login.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                InputStream code = TokenLogin.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            code.transferTo(out);
        }
        secured = SecuredPipeline.start(folder);
        topics = new Topics(secured.client("outbox-operator"), () -> {});
        outbox = new OutboxTable(secured.postgres());
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DELETE FROM outbox_slot");
        sharded = new ShardedStack(secured.stack(), folder, 2);
        sharded.prepare("--secure", "--secrets-dir=" + folder);
        run("deploy " + folder.resolve("connector-1-of-2.json") + " " + folder.resolve("connector-2-of-2.json"));
        delivered = outbox.insert(OutboxRow.of("invoice"));
        topics.await(TOPIC, delivered, SOON);
    }

    @AfterAll
    static void stop() {
        if (secured != null) {
            topics.close();
            secured.close();
        }
    }

    @Test
    @Order(1)
    void theOperatorSeesWhatAnAdministratorSees() throws Exception {
        assertThat(JSON.readTree(run("status --output=json")).path("shards"))
                .extracting(JsonNode::asText)
                .containsExactly("HEALTHY", "HEALTHY");
        run("doctor --probe");
        String complete = sharded.run(
                        0, "doctor", "--output=json", "--kafka-config=" + folder.resolve("admin.properties"))
                .output();
        assertThat(JSON.readTree(run("doctor --output=json")).findValuesAsText("code"))
                .isEqualTo(JSON.readTree(complete).findValuesAsText("code"));
        assertThat(run("find " + delivered)).contains(TOPIC);
    }

    @Test
    @Order(1)
    void theTasksAreDeniedNothing() throws Exception {
        assertThat(Files.readAllLines(secured.stack().connectProcess().log()).stream()
                        .filter(line -> line.contains("AuthorizationException")))
                .isEmpty();
    }

    @Test
    @Order(1)
    void outboxctlLoadsALoginPluginOrNamesTheMissingClass() throws Exception {
        Path file = Files.writeString(
                folder.resolve("token.properties"), SecuredPipeline.text(tokenLogin("", "outbox-operator")));
        for (Path launcher :
                List.of(archive.home().resolve("bin/outboxctl"), TestHome.path().resolve("outboxctl"))) {
            String[] tail = {launcher.toString(), "tail", "--exit", "--output=json", "--kafka-config=" + file};

            assertThat(LoggedProcess.start(folder, Map.of(), tail).awaitExit(1)).contains(TokenLogin.class.getName());
            assertThat(LoggedProcess.start(folder, withPlugin(), tail).awaitExit(0))
                    .contains(delivered.toString());
        }
    }

    @Test
    @Order(1)
    void theMonitorReadsEveryHeartbeatAndTheConsumerLagThroughALoginPlugin() throws Exception {
        try (Admin billing = Admin.create(new HashMap<String, Object>(secured.client("billing")))) {
            billing.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + secured.stack().cdcPassword() + "'");
        Map<String, String> settings =
                SecuredPipeline.properties(Files.readString(folder.resolve("slot-monitor.properties")));
        settings.putAll(tokenLogin("connect.main.kafka.", "outbox-monitor"));
        settings.putAll(Map.of("sample.interval", "1s", "connect.main.consumer.groups", "billing"));

        try (LoggedProcess monitor = archive.start("slot-monitor", withPlugin(), settings)) {
            URI url = URI.create(monitor.awaitOutput("runs at (\\S+)").group(1));
            monitor.awaitUntil(() -> metric(url, "outbox_slot_consumer_lag_records\\{.*billing") > -1);
            for (Shard shard : SECOND.all()) {
                // Without heartbeats the age only grows.
                AtomicReference<Double> before = new AtomicReference<>(0.0);
                monitor.awaitUntil(() -> {
                    double age = metric(url, "outbox_slot_heartbeat_age_seconds\\{.*" + shard.slot());
                    return age >= 0 && age < before.getAndSet(age);
                });
            }
        }
    }

    @Test
    @Order(2)
    void theOperatorRepairsLettersAndALostShard() throws Exception {
        String key = outbox.text(
                "SELECT min(aggregate_id) FROM (SELECT generate_series(1, 40)::text) AS keys (aggregate_id) WHERE "
                        + SECOND.filter());
        outbox.dropAllChecks();
        UUID redriven = outbox.insert(OutboxRow.of("no topic").key(key));
        UUID discarded = outbox.insert(OutboxRow.of("no topic").key("discarded"));
        topics.await("outbox.dead-letter", redriven, SOON);
        topics.await("outbox.dead-letter", discarded, SOON);

        assertThat(run(3, "deadletters list")).contains(redriven.toString());
        assertThat(run("deadletters show " + redriven)).contains("TOPIC_ILLEGAL");
        run("deadletters discard --yes " + discarded);
        run("deadletters redrive --yes --set aggregate_type=fixed " + redriven);
        run("replay --aggregate-type=fixed --yes");
        run("verify --grace=1m");
        secured.stack().connect().stop(SECOND.connector("outbox"));
        await().atMost(SOON).until(() -> !outbox.slotIsRead(SECOND.slot()));
        outbox.execute("SELECT pg_drop_replication_slot('" + SECOND.slot() + "')");
        UUID lost = outbox.insert(OutboxRow.of("fixed").key(key));
        run("slot recover --yes --connector=" + SECOND.connector("outbox"));

        topics.await("outbox.event.fixed", lost, SOON);
        assertThat(topics.idsOf("outbox.event.fixed")).containsExactly(redriven, redriven, lost);
    }

    @Test
    @Order(3)
    void theRelayPublishesThroughALoginPlugin() throws Exception {
        StackReset.removeConnectors(secured.stack().connect());
        secured.stack().connectProcess().kill();
        RelayStack.addTo(secured.postgres());
        RelayStack.letRelayPublish(secured.postgres());
        Map<String, String> settings = tokenLogin("kafka.", "outbox-relay");
        settings.putAll(Map.of("jdbc.url", secured.jdbcUrl(), "jdbc.password", RelayStack.PASSWORD));
        UUID event = outbox.insert(OutboxRow.of("polled"));

        try (LoggedProcess relay = archive.start("polling-relay", withPlugin(), settings)) {
            relay.awaitUntil(() -> topics.idsOf("outbox.event.polled").contains(event));
            assertThat(relay.log()).doesNotContain("AuthorizationException");
        }
    }

    private static String run(String line) throws Exception {
        return run(0, line);
    }

    private static String run(int exitCode, String line) throws Exception {
        return sharded.run(exitCode, (line + " --kafka-config=" + secured.clientFile("outbox-operator")).split(" "))
                .output();
    }

    private static Map<String, String> withPlugin() {
        Map<String, String> variables = new HashMap<>(sharded.environment());
        variables.put("OUTBOX_CLASSPATH", folder + "/extra jars/*");
        variables.put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        return variables;
    }

    private static Map<String, String> tokenLogin(String prefix, String user) {
        Map<String, String> client = secured.client(user);
        client.put("sasl.mechanism", "OAUTHBEARER");
        client.put("sasl.jaas.config", SecuredPipeline.OAUTH_MODULE + ";");
        client.put("sasl.login.callback.handler.class", TokenLogin.class.getName());
        client.put(TokenLogin.SUBJECT, user);
        Map<String, String> settings = new TreeMap<>();
        client.forEach((name, value) -> settings.put(prefix + name, value));
        return settings;
    }

    /** Returns -1 while the series is absent. */
    private static double metric(URI monitor, String series) throws IOException {
        try (InputStream page = monitor.resolve("metrics").toURL().openStream()) {
            Matcher line =
                    Pattern.compile("(?m)^" + series + ".* (\\S+)$").matcher(new String(page.readAllBytes(), UTF_8));
            return line.find() ? Double.parseDouble(line.group(1)) : -1;
        }
    }
}
