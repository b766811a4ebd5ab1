package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Types the README, the production page and the exactly-once page in order, while the application and two neighbours work. */
@Tag("ci")
@RequiresProgram({"curl", "tar", "psql"})
class ReadmeToProductionIT extends SharedServers {

    private static final String PRODUCTION = "docs/how-to/go-to-production.md";
    private static final String EXACTLY_ONCE = "docs/how-to/enable-exactly-once.md";
    private static final String INVOICES = "outbox.event.invoice";
    private static final String WAL_LIMIT = "max_slot_wal_keep_size";

    private Map<String, String> connector;
    private Neighbours neighbours;
    private LoggedProcess recovery;

    @Test
    void oneInstallationGrowsIntoProductionAndHarmsNoNeighbour() throws Exception {
        // These are Kafka's defaults, which one broker cannot satisfy.
        startServers(Map.of("transaction.state.log.replication.factor", "3", "transaction.state.log.min.isr", "2"));
        use(TestHome.path());
        neighbours = Neighbours.start(this);

        followTheReadme();
        String slotHistory = "SELECT count(*) FROM outbox_slot_log";
        long entries = owner.number(slotHistory);
        followTheProductionPage();
        followTheExactlyOncePage();

        assertEveryEventArrivesInOrder();
        assertThat(owner.number(slotHistory)).as("recoveries of the slot").isEqualTo(entries);
        assertThat(topics.names()).filteredOn(name -> name.contains(".event.")).containsOnly(ORDERS, INVOICES);
        awaitAlert("OutboxSlotInactive", IDLE_SLOT);

        assertLostSlotsAreReportedAndOursIsRecovered();
        assertThat(server.text("SELECT string_agg(slot_name, ',' ORDER BY slot_name) FROM pg_replication_slots"))
                .isEqualTo("crm_env,crm_file,etl,outbox");
    }

    private void followTheReadme() throws Exception {
        PageSteps steps = new PageSteps("README.md");
        // ReadmeIT and ComposeIT run these, and the build has run Maven.
        List.of("demo", "docker compose up", "docker compose exec").forEach(steps::next);
        step(steps.next("install-plugin.sh").replaceFirst("mvn .*", ""));
        restartWorker();

        step(steps.next("schema apply"));
        startWriting();
        connector = ConnectorVariant.settings(ReadmeIT.block("{"));
        edit("\"database.port\": \"" + stack.postgres().port() + "\"");
        String deployed = step(steps.next("curl -X PUT"));
        assertThat(deployed).endsWith(DELIVERS);
        assertThat(warnings(deployed)).containsOnly("database.password", WAL_LIMIT);

        application.execute(ReadmeIT.block("INSERT INTO outbox"));
        assertThat(step(steps.next("tail"))).contains("eventType");
        assertThat(ReadmeIT.asTheReadmeShows(topics.await(INVOICES, ReadmeIT.EVENT, SOON)))
                .isEqualTo(ReadmeIT.block("topic "));
        // The idle slot makes the verdict DEGRADED.
        assertThat(terminal.start(steps.next("./slot-monitor --once")).awaitExit(3))
                .containsPattern("(?m)^" + IDLE_SLOT + " +logical +INACTIVE")
                .containsPattern("(?m)^outbox +logical +OK");
        steps.assertFinished();
    }

    private void followTheProductionPage() throws Exception {
        PageSteps steps = new PageSteps(PRODUCTION);
        step(steps.next("database.password"));
        // This worker could use its own provider. Adding ours is the step that could restrict it.
        terminal.configureWorker(DocumentedBlocks.of(PRODUCTION, "properties")
                .get(0)
                .replace("config.providers=", Neighbours.PROVIDERS + ","));
        restartWorker();

        for (String lines : DocumentedBlocks.of(PRODUCTION, "json")) {
            edit(lines);
        }
        String deployed = step(steps.next("deploy"));
        assertThat(deployed).endsWith(DELIVERS);
        assertThat(warnings(deployed)).containsOnly(WAL_LIMIT);

        step(steps.next("schema apply --set-passwords"));
        String[] services = steps.next("./slot-monitor").split(" > \\w+\\.log 2>&1 &\n", -1);
        recovery = keep(terminal.service(services[1]));
        restartMonitor(services[0]);
        recovery.awaitOutput("outbox STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        monitor.awaitUntil(() -> owner.number("SELECT count(*) FROM outbox_audit_mark") > 0);

        step("PGUSER=%s PGPASSWORD='%s' %s"
                .formatted(stack.postgres().user(), stack.postgres().password(), steps.next(WAL_LIMIT)));
        assertThat(server.text("SHOW " + WAL_LIMIT)).isEqualTo("10GB");
        String checked = step(steps.next("doctor"));
        assertThat(checked).contains("Errors: 0.");
        assertThat(warnings(checked)).isSubsetOf("SLOT_UNUSED");
        assertThat(alerts()).allMatch(alert -> alert.endsWith(" " + IDLE_SLOT));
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

        edit(DocumentedBlocks.of(EXACTLY_ONCE, "json").get(0));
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

            recovery.awaitOutput(" RECOVERED ");
            recovery.awaitUntil(() -> topics.idsOf(INVOICES).containsAll(written));
            assertThat(topics.idsOf(INVOICES)).isEqualTo(written);
        }
    }

    /** Types commands, after which both neighbours must deliver. */
    private String step(String commands) throws Exception {
        String output = terminal.type(commands);
        neighbours.assertDelivering();
        return output;
    }

    /** Puts lines of JSON into the connector's file. */
    private void edit(String lines) throws IOException {
        connector.putAll(
                ConnectorVariant.settings("{" + terminal.asTyped(lines).strip().replaceFirst(",$", "") + "}"));
        Files.writeString(folder.resolve(CONNECTOR_FILE), ConnectorVariant.json(connector));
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
