package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Every command that changes something, against every row of the permission table. The mock refuses the first request that a
 * command makes about its connector, which ends the command and shows its choice. No connector has this server's address.
 */
@Tag("full")
class ConnectorPermissionIT extends EachPostgresVersion {
    /** The choice itself needs only the list of connectors and their offsets. */
    private static final String USE = "[A-Z]+ /connectors/[^/]+(/(?!offsets).*)?";

    private static final String CHANGES = "(POST|PUT|PATCH|DELETE) /connectors/.*";

    private static final List<String> CHANGING = List.of(
            "pause",
            "resume",
            "restart",
            "stop",
            "stop --delete-offset --yes",
            "stop --delete-connector --yes",
            "slot recover --yes",
            "slot advance outbox --confirm outbox --server 1",
            "slot drop outbox --confirm outbox --server 1",
            "slot recreate outbox --confirm outbox --server 1",
            "replay --since 1h --yes",
            "deadletters redrive --all --yes",
            "deadletters discard --all --yes",
            "audit accept --missing --yes");

    private static final List<String> WITH_OWN_NAMES = List.of(
            "replay --since 1h --yes --table outbox",
            "replay --since 1h --yes --slot outbox",
            "deadletters redrive --all --yes --slot outbox",
            "deadletters discard --all --yes --table outbox");

    @AutoClose
    private final MockConnect connect = new MockConnect();

    private final Map<String, String> environment = new HashMap<>();

    ConnectorPermissionIT() throws IOException {}

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        environment.put("JDBC_URL", database.url("postgres"));
        environment.put("CONNECT_URL", connect.url());
        environment.put("KAFKA_BOOTSTRAP_SERVERS", connect.url().replace("http://", ""));
    }

    /** The last two columns are the connector that is used, by a command and by the service. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            named                        | outbox=foreign billing=ours  | named           | outbox  | outbox
            named, database down         | outbox=foreign billing=ours  | named down      | outbox  | outbox
            confirmed                    | outbox=foreign billing=ours  |                 | billing | billing
            the only one                 | outbox=new                   |                 | outbox  | outbox
            the only one, database down  | billing=ours                 | down            | billing |
            the only one, login refused  | outbox=ours                  | refused         | outbox  |
            the only one, no offsets     | outbox=ours                  | offsets         | outbox  |
            several                      | billing=new mail=new         |                 |         |
            several, database down       | outbox=foreign billing=ours  | down            |         |
            several, login refused       | outbox=foreign billing=ours  | refused         |         |
            several, no offsets          | outbox=foreign billing=ours  | offsets         |         |
            several, Connect down        | outbox=foreign billing=ours  | connect         |         |
            several, no list             | outbox=foreign billing=ours  | list            |         |
            running beyond this WAL      | outbox=ahead                 |                 |         |
            another server's             | outbox=foreign               |                 |         |
            another database's           | outbox=crm                   |                 |         |
            another database's, and down | outbox=crm                   | down            |         |
            """)
    void eachCommandUsesOnlyTheConnectorThatItsRowAllows(
            String row, String connectors, @Nullable String faults, @Nullable String changed, @Nullable String watched)
            throws Exception {
        for (String connector : connectors.split(" ", -1)) {
            deploy(connector.split("=", -1)[0], connector.split("=", -1)[1]);
        }
        connect.forbid(USE);
        for (String fault : faults == null ? new String[0] : faults.split(" ", -1)) {
            inject(fault);
        }

        SoftAssertions softly = new SoftAssertions();
        for (String command : CHANGING) {
            assertUses(softly, command, changed);
        }
        for (String command : WITH_OWN_NAMES) {
            // Such a command never adopts another connector unless the default one exists.
            if (connectors.contains("outbox=")) {
                assertUses(softly, command, changed);
            }
        }
        int before = connect.requests(USE).size();
        Outboxctl service = watch();
        try {
            service.awaitLine("WAITING|RETRYING", SOON);
            softly.assertThat(usedSince(before)).as("--watch").isEqualTo(setOf(watched));
        } finally {
            service.interrupt();
        }
        softly.assertAll();
    }

    @Test
    void whileTheDatabaseIsDownNoCommandTakesTheDefaultOneOfSeveral() throws Exception {
        eachCommandUsesOnlyTheConnectorThatItsRowAllows("", "outbox=foreign billing=ours", "down", null, null);
    }

    @Test
    @Tag("ci")
    void withoutADatabaseOnlyALoneConnectorIsChanged() throws Exception {
        environment.remove("JDBC_URL");
        connect.forbid(USE);
        deploy("outbox", "foreign");
        deploy("billing", "ours");

        assertThat(run("stop").expect(1).errors()).contains("billing, outbox", "--connector");
        assertThat(connect.requests(CHANGES)).isEmpty();

        connect.delete("outbox");
        run("stop");
        assertThat(connect.requests(CHANGES)).containsExactly("PUT /connectors/billing/stop");
    }

    @Test
    void aCommandThatReadsWarnsWithoutEvidenceAndRefusesAnotherServersConnector() throws Exception {
        connect.forbid(USE);
        deploy("outbox", "foreign");
        assertThat(run("holds list --table outbox").errors()).contains("outbox", "--connector");
        assertThat(connect.requests(USE)).isEmpty();

        deploy("billing", "ours");
        inject("down");
        assertThat(run("holds list").errors()).containsPattern("warning: .*billing, outbox.*--connector");
        assertThat(usedSince(0)).containsExactly("outbox");
    }

    @Test
    void aDatabaseThatHangsIsNoEvidence() throws Exception {
        deploy("outbox", "foreign");
        deploy("billing", "ours");
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            environment.put("JDBC_URL", url(silent.getLocalPort()));

            assertThat(run("stop").expect(1).errors()).contains("billing, outbox", "--connector");
        }
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    @Test
    void offsetsThatComeTooLateAreNoEvidence() throws Exception {
        deploy("outbox", "foreign");
        deploy("billing", "ours");
        connect.forbid(USE);
        connect.delayNextOffsets(Duration.ofSeconds(17));

        assertThat(run("stop").expect(1).errors()).contains("billing, outbox", "--connector");
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    @Test
    void aServiceThatStartsBeforeItsDatabaseFindsItsOwnConnectorLater() throws Exception {
        deploy("outbox", "foreign");
        deploy("staging", "ours");
        connect.forbid(USE);
        String login = "late_" + database.name();
        environment.put("JDBC_URL", database.url(login));
        Outboxctl service = watch();
        try {
            service.awaitLine("WAITING|RETRYING", SOON);
            database.run("CREATE ROLE " + login + " LOGIN");

            eventually(() -> assertThat(usedSince(0)).containsExactly("staging"));
        } finally {
            service.interrupt();
            database.run("DROP ROLE IF EXISTS " + login);
        }
    }

    /** The slot is gone and the task has failed, so this is a server that was restored in place, or a copy. */
    @ParameterizedTest
    @CsvSource({
        "another, slot recover --yes",
        "another, slot recover --yes --connector outbox",
        "another, stop --delete-offset --yes",
        "another, stop --delete-offset --yes --connector outbox",
        "another, stop",
        "another, restart",
        "another, stop --connector outbox",
        "another, resume --connector outbox",
        "another, slot recreate outbox --connector outbox",
        "unreachable, slot recover --yes",
        "unreachable, stop --delete-offset --yes"
    })
    void theWorkersAnswerForbidsAChange(String answer, String command) throws Exception {
        failOnACopy(answer);

        assertThat(run(command).expect(1).errors()).contains("outbox", "--connector");
        assertThat(connect.requests(CHANGES)).isEmpty();
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
    }

    @ParameterizedTest
    @CsvSource({
        "none, stop --delete-offset --yes",
        "standby, stop --delete-offset --yes",
        "unreachable, stop",
        "unreachable, stop --delete-offset --yes --connector outbox",
        "standby, stop --connector outbox"
    })
    void otherwiseTheTableDecides(String answer, String command) throws Exception {
        failOnACopy(answer);

        run(command);

        assertThat(connect.requests(CHANGES)).containsExactly("PUT /connectors/outbox/stop");
    }

    @ParameterizedTest
    @CsvSource({"another", "standby", "unreachable"})
    void theServiceWaitsWhileTheWorkerReachesAnotherServerOrNone(String answer) throws Exception {
        failOnACopy(answer);
        Outboxctl service = watch();
        try {
            service.awaitLine("WAITING.*worker.*--connector", SOON);
        } finally {
            service.interrupt();
        }
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    /** An older plugin gives no answer, so the service remembers that the connector delivered while this slot was missing. */
    @Test
    void aConnectorThatWasSeenToAdvanceElsewhereIsLeftAloneOnceItFails() throws Exception {
        Map<String, Object> start = offset(0);
        database.run("SELECT pg_drop_replication_slot('outbox')");
        connect.put("outbox", settings(), "RUNNING", start);
        Outboxctl service = watch();
        try {
            service.awaitLine("WAITING", SOON);
            Map<String, Object> later = new HashMap<>(start);
            later.replaceAll((key, value) -> value instanceof Long position ? position + 8 : value);
            connect.put("outbox", settings(), "RUNNING", later);
            int looks = connect.requests(".*/offsets").size();
            eventually(() -> assertThat(connect.requests(".*/offsets")).hasSizeGreaterThan(looks + 1));

            connect.put("outbox", settings(), "FAILED", later);

            service.awaitLine("WAITING.*worker.*--connector", SOON);
        } finally {
            service.interrupt();
        }
        assertThat(connect.requests(CHANGES)).isEmpty();
    }

    private void failOnACopy(String answer) throws SQLException {
        connect.put("outbox", settings(), "FAILED", offset(0));
        database.run("SELECT pg_drop_replication_slot('outbox')");
        connect.forbid(CHANGES);
        List<String> identity = List.of(
                "2020-01-01T00:00:00Z " + (answer.equals("standby") ? "standby " : "primary ") + database.name());
        connect.validateHost(
                answer.matches("another|standby") ? identity : List.of(),
                answer.equals("unreachable") ? List.of("Connection refused") : List.of());
    }

    private void assertUses(SoftAssertions softly, String command, @Nullable String connector) {
        int before = connect.requests(USE).size();
        CommandResult result = run(command);
        // The slot commands start by reading the offset of the connector that they have chosen.
        if (connector != null && result.errors().contains("Cannot read the offset of connector " + connector + ":")) {
            return;
        }
        softly.assertThat(usedSince(before))
                .as(command + ": " + result.errors())
                .isEqualTo(setOf(connector));
        if (connector == null) {
            softly.assertThat(result.exitCode()).as(command).isEqualTo(1);
            softly.assertThat(result.errors()).as(command).containsAnyOf("--connector", connect.url());
        }
    }

    private Set<String> usedSince(int requests) {
        return connect.requests(USE).stream()
                .skip(requests)
                .map(request -> request.split("/", -1)[2])
                .collect(Collectors.toSet());
    }

    private static Set<String> setOf(@Nullable String connector) {
        return connector == null ? Set.of() : Set.of(connector);
    }

    private void deploy(String name, String kind) throws SQLException {
        Map<String, String> settings = settings();
        settings.put("database.hostname", "${env:HOST_" + name + "}");
        if (kind.equals("crm")) {
            settings.put("database.dbname", "crm");
        }
        Map<String, Object> offset = switch (kind) {
            case "ours" -> offset(0);
            case "ahead" -> offset(1L << 50);
            case "foreign" -> Map.of("lsn", 1000, "lsn_commit", 1000, "outbox_system_id", "7");
            default -> Map.of();
        };
        connect.put(name, settings, "RUNNING", offset);
    }

    private void inject(String fault) throws IOException {
        switch (fault) {
            case "named" -> environment.put("OUTBOX_CONNECTOR", "outbox");
            case "down" -> {
                try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    environment.put("JDBC_URL", url(closed.getLocalPort()));
                }
            }
            case "refused" -> environment.put("JDBC_URL", database.url("nobody"));
            case "offsets" -> connect.forbid(USE + "|GET .*/offsets");
            case "list" -> connect.forbid(USE + "|GET /connectors");
            case "connect" -> connect.setAvailable(false);
            default -> throw new IllegalArgumentException(fault);
        }
    }

    private String url(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database.name() + "?user=postgres";
    }

    private Map<String, String> settings() {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of("database.hostname", "${env:HOST}", "database.dbname", database.name()));
        return settings;
    }

    private Map<String, Object> offset(long pastSlot) throws SQLException {
        long position = pastSlot
                + Long.parseLong(database.one(
                        "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = 'outbox'"));
        String identifier = database.one("SELECT system_identifier FROM pg_control_system()");
        return Map.of("lsn", position, "lsn_commit", position, "outbox_system_id", identifier);
    }

    private Outboxctl watch() throws IOException {
        return Outboxctl.startWith(environment, "slot", "recover", "--watch", "--interval=100ms");
    }

    private CommandResult run(String command) {
        return Outboxctl.run(environment, command.split(" ", -1));
    }
}
