package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Starts contenders on one stack. Slot readers get copies of one slot, so they decode the same WAL. */
final class Testbed {

    private static final String TEMPLATE_SLOT = "outbox";

    /** The relay consumes its backlog, which therefore has to be rewritten for each trial. */
    private static final int MAX_RELAY_BACKLOG = 50_000;

    private final LocalStack stack;
    private final ConnectorConfigs configs;
    private final BenchCluster cluster;
    private final BenchDatabase jsonbOutbox;
    private final BenchDatabase jsonOutbox;
    private final BenchDatabase relayDatabase;
    private BenchDatabase database;
    private @Nullable StackProcess relay;
    private List<Object> backlogShape = List.of();
    private int slots;

    Testbed(LocalStack stack, Delay delay, Path home)
            throws IOException, SQLException, InterruptedException, ExecutionException {
        this.stack = stack;
        configs = new ConnectorConfigs(home);
        database = new BenchDatabase(stack.postgres());
        // Background work would be charged to whichever contender happens to run.
        database.execute(
                "ALTER SYSTEM SET autovacuum = off",
                "ALTER SYSTEM SET max_connections = 200",
                "ALTER SYSTEM SET max_wal_senders = 50",
                "ALTER SYSTEM SET max_replication_slots = 50");
        // Slot names are unique on a server, and the scripts create this one again.
        database.dropSlot(TEMPLATE_SLOT);
        jsonbOutbox = database;
        jsonOutbox = database.create("json_outbox", SqlScripts.bundled().with("outbox.payload_type", "json"));
        jsonbOutbox.addContenderObjects();
        jsonOutbox.addContenderObjects();
        relayDatabase = database.create(
                "relay",
                SqlScripts.bundled()
                        .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql")
                        .with("outbox.polling", "on"));
        restart(stack.postgresProcess().orElseThrow());
        cluster = new BenchCluster(stack, delay);
    }

    BenchCluster cluster() {
        return cluster;
    }

    BenchDatabase database() {
        return jsonbOutbox;
    }

    ConnectClient connect() {
        return stack.connect();
    }

    /** Restarts only the worker, so that the broker stays warm. */
    void disableExactlyOnce() throws IOException {
        Files.writeString(
                stack.workFolder().resolve("connect/worker.properties"),
                "\nexactly.once.source.support=disabled\n",
                StandardOpenOption.APPEND);
        restart(stack.connectProcess());
    }

    private static void restart(StackProcess process) {
        process.stop();
        process.start();
    }

    /** Writes the backlog that a trial starts with, unless the previous drain had the same. */
    void prepare(Scenario scenario, int events) throws SQLException {
        database = scenario == Scenario.DRAIN_4KB_JSON ? jsonOutbox : jsonbOutbox;
        List<Object> shape = List.of(
                database,
                events,
                scenario.payloadBytes,
                scenario.rowsPerTransaction,
                scenario.shape.typePrefix(),
                scenario.kind);
        // Only a drain can reuse the backlog, because other scenarios write more events during the trial.
        if ((scenario.kind == Scenario.Kind.DRAIN || scenario.kind == Scenario.Kind.MEMORY)
                && shape.equals(backlogShape)) {
            return;
        }
        backlogShape = shape;
        database.dropSlot(TEMPLATE_SLOT);
        database.execute(
                "TRUNCATE outbox, outbox_held, purchase",
                "SELECT pg_create_logical_replication_slot('" + TEMPLATE_SLOT + "', 'pgoutput')");
        database.fill(scenario, events, scenario.rowsPerTransaction);
        database.execute("CHECKPOINT");
    }

    Trial start(Publisher publisher, Scenario scenario, int events)
            throws SQLException, InterruptedException, ExecutionException {
        cluster.apply(scenario.shape);
        if (publisher == Publisher.RELAY) {
            return startRelay(scenario, Math.min(events, MAX_RELAY_BACKLOG));
        }
        prepare(scenario, events);
        if (publisher == Publisher.RAW_SLOT) {
            String slot = copySlot();
            Feed feed = new SlotFeed(database.address(), slot, scenario.kind != Scenario.Kind.LATENCY);
            return new Trial(feed, database, Optional.empty(), events, () -> database.dropSlot(slot));
        }
        return startConnectors(configs.of(publisher, scenario), scenario, events);
    }

    Trial startConnectors(ObjectNode config, Scenario scenario, int events) throws SQLException {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < scenario.connectors(); i++) {
            String name = copySlot();
            config.put("database.dbname", database.address().database())
                    .put("slot.name", name)
                    .put("topic.prefix", "outbox" + i);
            if (scenario.shards() > 1) {
                config.put("publication.name", BenchDatabase.shardPublication(i, scenario.shards()));
            }
            database.register(name, config.path("publication.name").asText());
            // Create the connectors stopped, so that all shards start together.
            connect().createStopped(name, ConnectClient.settings(config));
            names.add(name);
        }
        Feed feed = new TopicFeed(cluster, scenario.shape);
        names.forEach(connect()::resume);
        int delivered = events * scenario.connectors() / scenario.shards();
        return new Trial(feed, database, ProcessHandle.of(stack.connectProcess().pid()), delivered, () -> {
            names.forEach(name -> connect().status(name).ifPresent(ReportedState::throwIfFailed));
            names.forEach(connect()::delete);
            for (String name : names) {
                database.dropSlot(name);
            }
        });
    }

    /** Copies the template slot and returns the copy's name. The name is new, so Connect has no offset stored under it. */
    private String copySlot() throws SQLException {
        String name = "trial_" + ++slots;
        database.execute("SELECT pg_copy_logical_replication_slot('" + TEMPLATE_SLOT + "', '" + name + "')");
        return name;
    }

    /**
     * Starts a trial of the relay, which keeps running between trials to stay warm. The backlog is written in one transaction, so
     * that it appears at once.
     */
    private Trial startRelay(Scenario scenario, int events) throws SQLException {
        if (relay == null) {
            database.execute("ALTER ROLE outbox_relay PASSWORD '" + stack.cdcPassword() + "'");
            PostgresAddress server = relayDatabase.address();
            relay = stack.startRelay(new PostgresAddress(
                    server.host(), server.port(), server.database(), "outbox_relay", stack.cdcPassword()));
        }
        Feed feed = new TopicFeed(cluster, scenario.shape);
        relayDatabase.fill(scenario, events, events);
        return new Trial(
                feed,
                relayDatabase,
                ProcessHandle.of(relay.pid()),
                events,
                () -> relayDatabase.execute("TRUNCATE outbox", "CHECKPOINT"));
    }
}
