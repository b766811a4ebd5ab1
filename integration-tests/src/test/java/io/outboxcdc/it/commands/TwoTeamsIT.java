package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** A second team follows the README with its own server, on the first team's Connect cluster, and obeys {@code deploy}. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before each test
class TwoTeamsIT extends OnSharedPipeline {

    private static final String ORDERS = "outbox.event.order";

    private EmbeddedServer server;
    private TestDatabase database;
    private Map<String, String> settings;

    @TempDir
    Path folder;

    @BeforeAll
    static void startFirstTeam() {
        deployConnector();
    }

    @BeforeEach
    void startSecondServer() throws Exception {
        server = EmbeddedServer.start(PostgresVersion.PG18
                .server()
                .setServerConfig("wal_level", "logical")
                .setServerConfig("track_commit_timestamp", "on"));
        database = TestDatabase.create(server, "billing");
        settings = ConnectorVariant.theFile();
        settings.putAll(Map.of(
                "database.port", String.valueOf(server.port()),
                "database.dbname", "billing",
                "database.sslmode", "disable",
                "database.password", "unused"));
    }

    @AfterEach
    void stopSecondServer() throws Exception {
        connect().names().stream().filter(name -> !name.equals("outbox")).forEach(connect()::delete);
        server.close();
    }

    @Test
    void anotherNameAndPrefixDoNotOpenTheFirstTeamsTopics() throws Exception {
        run(0, "schema", "apply", "--name=outbox");
        settings.put("topic.prefix", "second");

        assertThat(deploy(1, "second", "--dry-run")).contains("[route.topic.replacement]");
        deploy(0, "second", "--dry-run", "--accept=route.topic.replacement");
    }

    @Test
    void anOutboxThatIsAlreadyInstalledGetsItsOwnTopics() throws Exception {
        run(0, "schema", "apply", "--name=outbox");
        String advice = deploy(1, "outbox");
        assertThat(advice).contains("[CONNECTOR_NAME_TAKEN]", "--name NAME");

        settings.put("outbox.name", "billing");
        Pattern.compile("(slot\\.name|publication\\.name|database\\.user)=(\\w+)")
                .matcher(advice)
                .results()
                .forEach(setting -> settings.put(setting.group(1), setting.group(2)));
        deploy(0, "billing");

        assertEachTeamHasItsOwnTopic("billing.event.order");
    }

    @Test
    void aNewOutboxGetsItsOwnTopics() throws Exception {
        run(0, "schema", "apply", "--name=mail");
        settings.put("outbox.name", "mail");
        deploy(0, "mail");

        assertEachTeamHasItsOwnTopic("mail.event.order");
    }

    private void assertEachTeamHasItsOwnTopic(String topic) throws Exception {
        UUID second =
                UUID.fromString(database.one("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)"
                        + " VALUES ('order', '42', 'Placed', '{}') RETURNING id"));
        topics.await(topic, second, SOON);
        topics.await(ORDERS, outbox.insert(OutboxRow.of("order")), SOON);

        assertThat(topics.idsOf(topic)).containsExactly(second);
        assertThat(topics.idsOf(ORDERS)).doesNotContain(second);
    }

    private String deploy(int exitCode, String name, String... flags) throws Exception {
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        // The test's server needs no password, and its worker has no config provider.
        Stream<String> line = Stream.of("deploy", file.toString(), "--connector=" + name, "--accept=database.password");
        return run(exitCode, Stream.concat(line, Stream.of(flags)).toArray(String[]::new));
    }

    private String run(int exitCode, String... arguments) {
        return Outboxctl.run(TestStacks.environment(pipeline.stack(), database.url("postgres")), arguments)
                .expect(exitCode)
                .text();
    }
}
