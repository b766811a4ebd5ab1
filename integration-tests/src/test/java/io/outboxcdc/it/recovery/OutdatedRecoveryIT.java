package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A recovery names the upgrade that it needs. A proxy makes the worker report the version of another release. */
@Tag("full")
class OutdatedRecoveryIT extends OnSharedPipeline {

    private final HttpClient http = HttpClient.newHttpClient();
    private volatile String pluginVersion = "0.10.0";

    @Test
    void aLostSlotIsRecoveredOnceTheSchemaAndThePluginAreUpgraded() throws Exception {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", this::forward);
        proxy.start();
        try (RepairPipeline old =
                new RepairPipeline(pipeline.stack(), "outdated", RepairPipeline.Layout.SHIPPED, Map.of())) {
            Map<String, String> environment = new HashMap<>(TestStacks.environment(old.stack, old.address.jdbcUrl()));
            environment.put(
                    "CONNECT_URL", "http://127.0.0.1:" + proxy.getAddress().getPort());
            String[] recover = {"slot", "recover", "--connector=outdated", "--yes"};
            old.awaitConfirmed(old.shards.get(0));
            old.stop(old.shards.get(0));
            // That release's scripts cannot be applied over the current ones, so its records and its registry are
            // imitated.
            old.execute("UPDATE outbox_schema_version SET version = '0.10.0'");
            old.execute("DELETE FROM outbox_schema_version WHERE script = '24_deletions.sql'");
            old.execute("ALTER TABLE outbox_slot DROP COLUMN first_registered_at");
            old.execute("SELECT pg_drop_replication_slot('outdated')");
            old.execute(
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', n, '{}' FROM generate_series(1, 10) n");

            assertThat(Outboxctl.run(environment, recover).expect(1).text())
                    .contains("UPGRADE_REQUIRED", "schema apply");
            Outboxctl service = Outboxctl.startWith(environment, "slot", "recover", "--connector=outdated", "--watch");
            try {
                service.awaitLine(".*UPGRADE_REQUIRED.*", RepairPipeline.SOON);
            } finally {
                service.interrupt();
            }
            Outboxctl.run(environment, "schema", "apply").expect(1);

            assertThat(Outboxctl.run(environment, recover).expect(1).text()).contains("UPGRADE_REQUIRED", "plugin");
            assertThat(Outboxctl.run(environment, "replay", "--connector=outdated", "--since=1h", "--yes")
                            .expect(1)
                            .text())
                    .contains("UPGRADE_REQUIRED", "plugin");
            assertThat(Sql.isTrue(
                            old.database, "NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'outdated')"))
                    .isTrue();

            pluginVersion = "0.11.0";
            Outboxctl.run(environment, recover).expect(0);
            Outboxctl.run(environment, "schema", "apply").expect(0);

            assertThat(topics.idsOf("outdated.event.order"))
                    .map(Object::toString)
                    .containsExactlyInAnyOrderElementsOf(old.rowIds())
                    .hasSize(10);
        } finally {
            proxy.stop(0);
        }
    }

    private void forward(HttpExchange exchange) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(
                        pipeline.stack().connectUrl().resolve(exchange.getRequestURI()))
                .header("Content-Type", "application/json")
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()))
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        boolean listsPlugins = exchange.getRequestURI().getPath().equals("/connector-plugins");
        byte[] body = (listsPlugins ? withVersion(response.body()) : response.body()).getBytes(UTF_8);
        exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private String withVersion(String json) throws IOException {
        JsonNode plugins = new ObjectMapper().readTree(json);
        for (JsonNode plugin : plugins) {
            if (plugin.path("class").asText().endsWith(".OutboxRouter")) {
                ((ObjectNode) plugin).put("version", pluginVersion);
            }
        }
        return plugins.toString();
    }
}
