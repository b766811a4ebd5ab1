package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

import static io.outboxcdc.it.fixture.OperatedPipeline.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A worker stores each kind of offset in the form that 0.7.0 did, so that earlier plugins and tools can read it. */
@Tag("full")
class StoredOffsetsIT {

    private static final String WRITE =
            "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (gen_random_uuid(), ?, 'a', '{}')";
    private static final String INVALID_TYPE = "not a topic";
    private static final String ON_INVALID = ConnectorVariant.ROUTER + "on.invalid.event";
    private static final Set<String> CONSTANT = Set.of(
            "messageType",
            "snapshot",
            "lsn_events_processed",
            "outbox_timeline",
            "outbox_list_published",
            "outbox_list_events",
            "outbox_list_gone",
            "offset_flush_interval_ms");

    private final ObjectNode stored = JSON.createObjectNode();
    private final Map<String, String> settings = new HashMap<>(ConnectorVariant.DEAD_LETTERS);

    @ParameterizedTest
    @CsvSource({"exactly-once, enabled, required", "at-least-once, disabled, requested"})
    void eachKindKeepsItsKeysAndTypes(String mode, String worker, String connector) throws Exception {
        settings.put("exactly.once.support", connector);
        try (OutboxPipeline servers = TestStacks.startWithoutConnector(
                TestHome.options().withWorkerSettings(Map.of("exactly.once.source.support", worker)))) {
            collectList(servers.stack());
            try (RepairPipeline own = new RepairPipeline(
                    servers.stack(), "own", Layout.OWN_TABLE, with(Map.of("heartbeat.interval.ms", "0")))) {
                collectStreamed(own);
                collectSnapshot(own);
            }
        }

        Files.writeString(Path.of("target/offsets-" + mode + ".json"), stored.toPrettyString() + "\n");
        // The suffix of the system identifier is only read.
        JsonNode released = JSON.readTree(
                Files.readString(Path.of("src/test/resources/stored/0.7.0/offsets/kinds-" + mode + ".json"))
                        .replace("+list", ""));
        assertThat(released.properties())
                .hasSize(5)
                .allSatisfy(kind -> assertThat(form(stored.path(kind.getKey()))).isEqualTo(form(kind.getValue())));
    }

    private void collectList(LocalStack stack) throws Exception {
        try (Outage outage = new Outage(stack, "listed", Layout.SHIPPED, settings)) {
            outage.recoverUpToGate();
            collect("list", outage.pipeline, offset -> offset.has("outbox_list_id"));
            outage.openGate();
            outage.events.assertAllArriveOnce();
        }
    }

    private void collectStreamed(RepairPipeline own) throws Exception {
        own.execute(WRITE, "order");
        collect("row", own, offset -> offset.has("lsn_proc"));

        Predicate<JsonNode> quiet = offset -> offset.has("outbox_quiet_since") && !offset.has("lsn_proc");
        own.deploy(own.shards.get(0), settings);
        own.execute("CREATE TABLE elsewhere ()");
        collect("keepalive", own, quiet);

        own.reconfigure(with(Map.of(ON_INVALID, "hold")));
        own.execute(WRITE, INVALID_TYPE);
        own.execute("DROP TABLE elsewhere");
        own.awaitConfirmed(own.shards.get(0));
        collect(
                "hold",
                own,
                quiet.and(offset -> offset.path("outbox_hold_version").asLong() > 0));
    }

    /** The task fails at the second row, so the offset stays inside the snapshot. */
    private void collectSnapshot(RepairPipeline own) throws Exception {
        own.stop(own.shards.get(0));
        own.execute("DELETE FROM outbox_held; GRANT SELECT ON outbox TO outbox_cdc");
        own.stack.connect().deleteOffsets(own.name);
        own.deploy(
                own.shards.get(0),
                with(Map.of(
                        "snapshot.mode",
                        "initial",
                        "max.batch.size",
                        "1",
                        ON_INVALID,
                        "fail",
                        ConnectorVariant.ROUTER + "snapshot.events",
                        "route")));
        own.stack.connect().resume(own.name);
        collect("snapshot", own, offset -> offset.has("snapshot"));
    }

    private void collect(String kind, RepairPipeline pipeline, Predicate<JsonNode> reached) {
        stored.set(
                kind,
                await(kind)
                        .atMost(RepairPipeline.SOON)
                        .until(
                                () -> JSON.readTree(ConnectCalls.offsets(pipeline.stack.connect(), pipeline.name)
                                                .orElse("[]"))
                                        .at("/0/offset"),
                                reached));
    }

    private Map<String, String> with(Map<String, String> others) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(others);
        return all;
    }

    /** Replaces the values that differ between runs with their types or patterns. */
    private static Map<String, String> form(JsonNode offset) {
        Map<String, String> form = new TreeMap<>();
        offset.forEachEntry((key, value) -> form.put(
                key,
                switch (key) {
                    case "outbox_system_id" -> value.toString().replaceAll("\\d+", "N");
                    case "outbox_passed" -> value.toString().replaceAll("\\w+", "N");
                    default ->
                        value.isBoolean() || CONSTANT.contains(key)
                                ? value.toString()
                                : value.getNodeType().name();
                }));
        // Any transaction that happens to be open, such as autovacuum's, adds this key.
        form.remove("outbox_passed_xmax");
        // Earlier plugins and tools ignore these later keys.
        form.remove("outbox_slot");
        form.remove("outbox_published_since");
        return form;
    }
}
