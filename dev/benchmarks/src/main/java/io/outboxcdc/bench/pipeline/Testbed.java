package io.outboxcdc.bench.pipeline;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.ConnectorStatus;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Starts contenders on one stack. Slot readers get copies of one slot, so they decode the same WAL. */
final class Testbed {

    private static final String TEMPLATE_SLOT = "outbox";

    /** The relay consumes its backlog, which therefore has to be rewritten for each trial. */
    private static final int RELAY_BACKLOG_DIVISOR = 4;

    private final LocalStack stack;
    private final ConnectorConfigs configs;
    private final BenchDatabase database;
    private final BenchDatabase relayDatabase;
    private @Nullable StackProcess relay;
    private int trials;

    Testbed(LocalStack stack, Path home) throws IOException, SQLException, InterruptedException, ExecutionException {
        this.stack = stack;
        configs = new ConnectorConfigs(home);
        PostgresAddress server = stack.postgres();
        database = new BenchDatabase(server);
        relayDatabase = new BenchDatabase(
                new PostgresAddress(server.host(), server.port(), "relay", server.user(), server.password()));
        // Background work would be charged to whichever contender happens to run.
        database.execute(
                "ALTER SYSTEM SET autovacuum = off",
                "SELECT pg_reload_conf()",
                "CREATE PUBLICATION " + ConnectorConfigs.STOCK_PUBLICATION
                        + " FOR TABLE outbox WITH (publish = 'insert')");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", stack.bootstrapServers()))) {
            NewTopic topic = new NewTopic(BenchDatabase.TOPIC, 3, (short) 1)
                    .configs(Map.of("segment.bytes", "134217728", "retention.bytes", "268435456"));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    BenchDatabase database() {
        return database;
    }

    /** Replaces the backlog that the following trials start with. */
    void prepare(Scenario scenario, int events) throws SQLException {
        database.dropSlot(TEMPLATE_SLOT);
        database.execute(
                "TRUNCATE outbox", "SELECT pg_create_logical_replication_slot('" + TEMPLATE_SLOT + "', 'pgoutput')");
        database.fill(events, scenario.payloadBytes, scenario.rowsPerTransaction);
        database.execute("CHECKPOINT");
    }

    Trial start(Publisher publisher, Scenario scenario, int events) throws SQLException {
        if (publisher == Publisher.RELAY) {
            return startRelay(scenario, Math.max(1, events / RELAY_BACKLOG_DIVISOR));
        }
        // A new name has no stored offset.
        String name = publisher.name().toLowerCase(Locale.ROOT) + "_" + ++trials;
        database.execute("SELECT pg_copy_logical_replication_slot('" + TEMPLATE_SLOT + "', '" + name + "')");
        if (publisher == Publisher.RAW_SLOT) {
            return new Trial(
                    new SlotFeed(database.address(), name, scenario != Scenario.LATENCY),
                    database,
                    Optional.empty(),
                    events,
                    () -> database.dropSlot(name));
        }
        Feed feed = new TopicFeed(stack.bootstrapServers());
        stack.connect().put(name, configs.json(publisher, name));
        return new Trial(feed, database, ProcessHandle.of(stack.connectProcess().pid()), events, () -> {
            stack.connect().status(name).ifPresent(ConnectorStatus::throwIfFailed);
            stack.connect().delete(name);
            database.dropSlot(name);
        });
    }

    /** The relay keeps running, to stay warm. Its backlog is one transaction, so that it appears at once. */
    private Trial startRelay(Scenario scenario, int events) throws SQLException {
        if (relay == null) {
            database.execute("CREATE DATABASE relay");
            try (Connection connection = relayDatabase.address().connect()) {
                SqlScripts.bundled()
                        .only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "65_polling.sql")
                        .with("outbox.polling", "on")
                        .applyTo(connection);
            }
            database.execute("ALTER ROLE outbox_relay PASSWORD '" + stack.cdcPassword() + "'");
            PostgresAddress server = relayDatabase.address();
            relay = stack.startRelay(new PostgresAddress(
                    server.host(), server.port(), server.database(), "outbox_relay", stack.cdcPassword()));
        }
        Feed feed = new TopicFeed(stack.bootstrapServers());
        relayDatabase.fill(events, scenario.payloadBytes, events);
        return new Trial(
                feed,
                relayDatabase,
                ProcessHandle.of(relay.pid()),
                events,
                () -> relayDatabase.execute("TRUNCATE outbox", "CHECKPOINT"));
    }
}
