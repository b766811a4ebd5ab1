package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.ServerCertificate;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Two teams with their own databases on one server type the README, beside two stock Debezium connectors. The first then types the
 * production page and the exactly-once page.
 */
@Tag("ci")
@RequiresProgram({"curl", "tar", "psql"})
class ReadmeToProductionIT extends SharedServers {

    private static final String PRODUCTION = "docs/how-to/install.md#go-to-production";
    private static final String EXACTLY_ONCE = "docs/how-to/install.md#enable-exactly-once";
    private static final String INVOICES = "outbox.event.invoice";
    private static final String WAL_LIMIT = "max_slot_wal_keep_size";
    private static final String CLEAN = "Errors: 0. Warnings: 0.";
    private static final String PASSWORDS = "sed -n 's/^.*password=\\([0-9a-f]\\)/\\1/p' private/*";

    /** The README's commands from its second step on. */
    private record Steps(
            String export,
            String schema,
            String passwordFile,
            String deploy,
            String post,
            String monitor,
            String doctor) {}

    private final List<String> passwords = new ArrayList<>();
    private Neighbours neighbours;
    private String file;
    private OutboxTable shop;
    private OutboxTable billing;

    @Test
    void twoTeamsInstallTheSameWayAndHarmNoNeighbour() throws Exception {
        // These are Kafka's defaults, which one broker cannot satisfy.
        startServers(Map.of("transaction.state.log.replication.factor", "3", "transaction.state.log.min.isr", "2"));
        prepareTheSite();

        Steps steps = installThePlugin();
        installTheFirstService(steps);
        String slotHistory = "SELECT count(*) FROM outbox_cdc.outbox_slot_log";
        long entries = shop.number(slotHistory);
        installTheSecondService(steps);
        assertTheServicesShareNothing();
        followTheProductionPage();
        followTheExactlyOncePage();

        assertEveryEventArrivesInOrder();
        assertThat(shop.number(slotHistory)).as("recoveries of the slot").isEqualTo(entries);
        assertThat(topics.names())
                .filteredOn(name -> name.contains(".event."))
                .containsOnly(ORDERS, INVOICES, "billing.event.invoice");
        awaitAlert("OutboxSlotInactive", IDLE_SLOT);

        assertLostSlotsAreReportedAndOursIsRecovered();
        assertThat(server.text("SELECT string_agg(slot_name, ',' ORDER BY slot_name) FROM pg_replication_slots"))
                .isEqualTo("billing_outbox,crm_env,crm_file,etl,outbox");
    }

    private void prepareTheSite() throws Exception {
        PostgresAddress superuser = stack.postgres();
        SecuredPipeline.enableTls(superuser, ServerCertificate.make(Files.createDirectory(folder.resolve("tls"))));
        server.execute("CREATE DATABASE billing");
        server.execute("CREATE ROLE billing_app LOGIN PASSWORD 'app'");
        shop = login("shop", superuser.user(), superuser.password());
        billing = login("billing", superuser.user(), superuser.password());
        terminal.replace(
                "PGUSER=postgres PGPASSWORD=...", "PGUSER=" + superuser.user() + " PGPASSWORD=" + superuser.password());
        file = Files.readString(TestHome.path().resolve(ShippedConnector.FILE))
                .replace("5432", String.valueOf(superuser.port()));
        use(TestHome.path());
        neighbours = Neighbours.start(this);
    }

    private Steps installThePlugin() throws Exception {
        PageSteps page = new PageSteps("README.md");
        // ReadmeIT and ComposeIT run these, and the build has run Maven.
        List.of("demo", "docker compose up", "docker compose exec").forEach(page::next);
        step(page.next("install-plugin.sh").replaceFirst("mvn .*", ""));
        Steps steps = new Steps(
                page.next("export"),
                page.next("schema apply"),
                page.next("database.password"),
                page.next("deploy"),
                page.next("curl"),
                page.next("./slot-monitor").replace(" 2>> monitor.log", ""),
                page.next("doctor"));
        page.assertFinished();
        return steps;
    }

    private void installTheFirstService(Steps steps) throws Exception {
        quietly(terminal, steps.export);
        assertThat(terminal.start("OUTBOX_DB_PASSWORD=change-me " + steps.schema)
                        .awaitExit(1))
                .contains("OUTBOX_DB_PASSWORD");
        quietly(terminal, steps.schema + steps.passwordFile);
        terminal.configureWorker(DocumentedBlocks.of("README.md", "properties")
                .get(0)
                .replace("config.providers=", Neighbours.PROVIDERS + ","));
        restartWorker();

        startWriting();
        save(file);
        assertThat(terminal.start(steps.deploy).awaitExit(1)).contains("database.sslrootcert");
        file = file.replace(
                "\"database.sslmode\"",
                "\"database.sslrootcert\": \"" + folder.resolve("tls/ca.pem") + "\", \"database.sslmode\"");
        save(file);
        assertThat(quietly(terminal, steps.deploy)).endsWith(DELIVERS);
        restartMonitor(steps.monitor);
        monitor.awaitOutput("outbox: STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        monitor.awaitUntil(() -> shop.number("SELECT count(*) FROM outbox_cdc.outbox_audit_mark") > 0);
        assertThat(quietly(terminal, steps.doctor)).contains(CLEAN);

        application.execute(ReadmeIT.block("INSERT INTO outbox"));
        assertThat(ReadmeIT.asTheReadmeShows(topics.await(INVOICES, ReadmeIT.EVENT, SOON)))
                .isEqualTo(ReadmeIT.block("topic "));
    }

    private void installTheSecondService(Steps steps) throws Exception {
        Terminal second = new Terminal(terminal);
        second.replace("/shop ", "/billing ");
        second.replace("shop_app", "billing_app");
        String ownDatabase = file.replace("\"shop\"", "\"billing\"");
        assertNothingIsReplacedWithoutAnotherName(second, steps, ownDatabase);

        for (String command : List.of(steps.export, steps.schema, steps.passwordFile)) {
            quietly(second, asBilling(command));
        }
        passwords.addAll(second.type(PASSWORDS).lines().toList());
        save(asBilling(ownDatabase));
        quietly(second, steps.post);
        UUID event = login("billing", "billing_app", "app").insert(OutboxRow.of("invoice"));
        topics.await("billing.event.invoice", event, SOON);
        assertThat(second.type(steps.doctor)).contains("[DISK_UNPROTECTED]");
        restartMonitor(steps.monitor.replace(" --port", " private/billing-monitor.properties --port"));
        monitor.awaitOutput("billing: STREAMING");
        monitor.awaitUntil(() -> billing.number("SELECT count(*) FROM outbox_cdc.outbox_audit_mark") > 0);
        assertThat(quietly(second, steps.doctor)).contains("billing", CLEAN);
        assertThat(alerts()).isEmpty();
    }

    private void assertNothingIsReplacedWithoutAnotherName(Terminal second, Steps steps, String ownDatabase)
            throws Exception {
        String read = "cat /opt/kafka/secrets/database.password; curl -fsS $CONNECT_URL/connectors/outbox/config";
        String before = terminal.type(read);
        save(ownDatabase);

        second.start(steps.export + steps.passwordFile).awaitExit(1);
        assertThat(second.start(steps.export + steps.schema).awaitExit(1)).contains("--name");
        assertThat(second.start(steps.export + steps.post).awaitExit(22)).contains("409");
        assertThat(second.start(steps.export + steps.deploy).awaitExit(1)).contains("[CONNECTOR_NAME_TAKEN]");

        assertThat(terminal.type(read)).isEqualTo(before);
    }

    /** The table of docs/how-to/install.md#add-a-second-service. */
    private static String asBilling(String text) {
        return text.replace("--name outbox", "--name billing")
                .replace("name\": \"outbox\"", "name\": \"billing\"")
                .replace("/database.password", "/billing.password");
    }

    private void assertTheServicesShareNothing() throws Exception {
        for (OutboxTable stranger : List.of(login("shop", "billing_app", "app"), login("billing", "shop_app", "app"))) {
            for (String statement : List.of("SELECT FROM outbox", ReadmeIT.block("INSERT INTO outbox"))) {
                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(() -> stranger.execute(statement))
                        .extracting(SQLException::getSQLState)
                        .isEqualTo("42501");
            }
        }
        topics.await("billing.dead-letter", billing.insertUnchecked(OutboxRow.of("not/a/topic")), SOON);
        assertThat(topics.records("outbox.dead-letter")).isEmpty();

        StringBuilder published = new StringBuilder(terminal.type(
                "curl -fsS \"$CONNECT_URL\"/connectors{'?expand=info&expand=status',/outbox/tasks,/billing/tasks}"));
        for (String topic : topics.names()) {
            topics.records(topic).stream()
                    .filter(record -> record.value() != null)
                    .forEach(record -> published.append(new String(record.value(), UTF_8)));
        }
        assertThat(passwords).hasSize(8).doesNotHaveDuplicates();
        assertThat(published).contains("billing.password").doesNotContain(passwords);
    }

    private void followTheProductionPage() throws Exception {
        addIdleSlot();
        PageSteps steps = new PageSteps(PRODUCTION);
        step(steps.next(WAL_LIMIT));
        assertThat(server.text("SHOW " + WAL_LIMIT)).isEqualTo("10GB");
        steps.assertFinished();
    }

    private void followTheExactlyOncePage() throws Exception {
        PageSteps steps = new PageSteps(EXACTLY_ONCE);
        String check = steps.next("doctor --exactly-once");
        String refused = terminal.start(check).awaitExit(3);
        assertThat(refused).contains("ERROR [TOPIC_REPLICATION_FACTOR]", "WARNING [TRANSACTION_VERSION]");
        terminal.typeKafkaTools(steps.next("kafka-features.sh"));
        neighbours.assertDelivering();
        restartTheBrokerWith(Pattern.compile("Set (\\S+) and (\\S+) on every broker")
                .matcher(refused)
                .results()
                .findFirst()
                .orElseThrow());
        assertThat(terminal.type(check)).contains("Errors: 0. Warnings: 0.");

        terminal.configureWorker(DocumentedBlocks.of(EXACTLY_ONCE, "properties").get(0));
        restartWorker();
        neighbours.assertDelivering();

        save(file.replace(
                ":password}\",\n",
                ":password}\",\n" + DocumentedBlocks.of(EXACTLY_ONCE, "json").get(0)));
        String deployed = step(steps.next("deploy"));
        assertThat(deployed).contains("exactly.once.support").endsWith(DELIVERS);
        assertThat(warnings(deployed)).isSubsetOf("OFFSETS_TOPIC_SEGMENTS");
        assertThat(terminal.type(check)).as("with a transaction log").contains("Errors: 0. Warnings: 0.");
        steps.assertFinished();
    }

    private void restartTheBrokerWith(MatchResult settings) throws IOException {
        stack.kafkaProcess().stop();
        Files.writeString(
                stack.workFolder().resolve("kafka/broker.properties"),
                "\n" + settings.group(1) + "\n" + settings.group(2) + "\n",
                StandardOpenOption.APPEND);
        stack.kafkaProcess().start();
    }

    private void assertLostSlotsAreReportedAndOursIsRecovered() throws Exception {
        ConnectClient connect = new ConnectClient(terminal.connect(), Optional.empty(), Optional.empty(), SOON);
        connect.stop("outbox");
        worker.awaitUntil(() -> !server.slotIsRead("outbox"));
        List<UUID> written = new ArrayList<>(topics.idsOf(INVOICES));
        for (int count = 0; count < 20; count++) {
            written.add(application.insert(OutboxRow.of("invoice").key("42")));
        }
        // A lower limit stands in for 10 GB of WAL.
        try (WalLimit limit = WalLimit.of(server, 32)) {
            for (int segment = 0; segment < 4; segment++) {
                server.writeElsewhere();
                server.execute("SELECT pg_switch_wal()");
            }
            limit.enforce("outbox");
            awaitAlert("OutboxSlotLost", "outbox");
            awaitAlert("OutboxSlotLost", IDLE_SLOT);
            connect.resume("outbox");

            monitor.awaitOutput(" RECOVERED ");
            monitor.awaitUntil(() -> topics.idsOf(INVOICES).containsAll(written));
            assertThat(topics.idsOf(INVOICES)).isEqualTo(written);
        }
    }

    /** Types commands, after which both neighbours must deliver. */
    private String step(String commands) throws Exception {
        String output = terminal.type(commands);
        neighbours.assertDelivering();
        return output;
    }

    private String quietly(Terminal shell, String commands) throws Exception {
        String output = shell.type(commands);
        assertThat(output).doesNotContainPattern("(?i)\\bwarn(ing)?\\b");
        neighbours.assertDelivering();
        return output;
    }

    private void save(String connector) throws IOException {
        Path path = folder.resolve(ShippedConnector.FILE);
        Files.createDirectories(path.getParent());
        Files.writeString(path, terminal.asTyped(connector));
    }

    private OutboxTable login(String database, String user, String password) {
        return new OutboxTable(new PostgresAddress("localhost", stack.postgres().port(), database, user, password));
    }

    private void awaitAlert(String name, String slot) {
        monitor.awaitUntil(() -> alerts().contains(name + " " + slot));
    }

    /** The name and the slot of each alert that the webhook has received. */
    private List<String> alerts() {
        List<String> alerts = new ArrayList<>();
        webhook.received()
                .forEach(body -> body.path("alerts")
                        .forEach(alert -> alerts.add(alert.path("name").asText() + " "
                                + alert.at("/labels/slot").asText())));
        return alerts;
    }

    private static List<String> warnings(String output) {
        return Pattern.compile("(?:warn|WARNING) +\\[([^]]+)]")
                .matcher(output)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
