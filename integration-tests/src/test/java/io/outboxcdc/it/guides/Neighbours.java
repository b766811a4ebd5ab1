package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.TestHome;
import org.apache.commons.io.FileUtils;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Another team's two stock Debezium connectors on the reader's worker. One has its password in a file, and one in a variable. */
record Neighbours(SharedServers site) {

    static final String PROVIDERS = "config.providers=vault,env";

    private static final String CONNECTOR = """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "localhost", "database.port": "%d", "database.dbname": "%s",
              "database.user": "crm", "database.password": "%s",
              "topic.prefix": "%s", "slot.name": "%4$s", "plugin.name": "pgoutput", "snapshot.mode": "no_data",
              "publication.name": "crm", "table.include.list": "public.contacts",
              "topic.creation.default.replication.factor": "1", "topic.creation.default.partitions": "1"
            }""";

    /** Starts the worker, with Debezium but without the plugin. */
    static Neighbours start(SharedServers site) throws Exception {
        String debezium = "debezium-connector-postgres";
        FileUtils.copyDirectory(
                TestHome.path()
                        .resolve("demo/local-stack/target/runtime/plugins/" + debezium)
                        .toFile(),
                Path.of(site.terminal.asTyped("/opt/kafka/plugins"), debezium).toFile(),
                file -> !file.getName().startsWith("smt-outbox-router"));
        Path secret = Files.writeString(site.folder.resolve("crm.properties"), "password=crm");
        site.terminal.configureWorker(PROVIDERS + """

                config.providers.vault.class=org.apache.kafka.common.config.provider.FileConfigProvider
                config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider""");
        site.terminal.type("export CRM_PASSWORD=crm");
        site.server.execute("CREATE ROLE crm LOGIN REPLICATION PASSWORD 'crm'");
        site.server.execute("CREATE TABLE contacts (id uuid PRIMARY KEY); CREATE PUBLICATION crm FOR TABLE contacts");
        site.restartWorker();

        Map<String, String> passwords =
                Map.of("crm_file", "${vault:" + secret + ":password}", "crm_env", "${env:CRM_PASSWORD}");
        for (Map.Entry<String, String> each : passwords.entrySet()) {
            site.server.execute("SELECT pg_create_logical_replication_slot('" + each.getKey() + "', 'pgoutput')");
            Files.writeString(
                    site.folder.resolve("crm.json"),
                    CONNECTOR.formatted(
                            site.stack.postgres().port(),
                            site.stack.postgres().database(),
                            each.getValue(),
                            each.getKey()));
            site.terminal.type("curl -fsS -X PUT -H 'Content-Type: application/json' -d @crm.json "
                    + site.terminal.connect() + "/connectors/" + each.getKey() + "/config");
        }
        Neighbours neighbours = new Neighbours(site);
        neighbours.assertDelivering();
        return neighbours;
    }

    void assertDelivering() throws SQLException {
        String id = UUID.randomUUID().toString();
        site.server.execute("INSERT INTO contacts VALUES ('" + id + "')");
        for (String connector : new String[] {"crm_file", "crm_env"}) {
            site.worker.awaitUntil(() -> site.topics.records(connector + ".public.contacts").stream()
                    .anyMatch(record -> new String(record.value(), UTF_8).contains(id)));
        }
    }
}
