package io.outboxcdc.it.twin;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;

/** The README's connector on a chosen version of Debezium. It reaches PostgreSQL through a proxy, without TLS. */
final class ReadmePipeline implements AutoCloseable {

    static final String OLDEST_DEBEZIUM = "3.2.2.Final";

    /** The name of the connector and of its slot. */
    static final String NAME = "outbox";

    static final String TOPIC = "outbox.event.order";

    final LocalStack stack;
    final OutboxTable database;
    final Topics topics;
    private final WorkerInstallation installation;
    private final int proxyPort;

    ReadmePipeline(Path home, String debezium, boolean exactlyOnce) throws Exception {
        this(home, debezium, exactlyOnce, JvmProfile.QUICK_START);
    }

    ReadmePipeline(Path home, String debezium, boolean exactlyOnce, JvmProfile jvms) throws Exception {
        installation = WorkerInstallation.in(home);
        install(debezium);
        SharedPipeline.stopIdle();
        stack = TestStacks.startWithoutConnector(StackOptions.of(home)
                        .withJvms(jvms)
                        .withWorkerSettings(
                                Map.of("exactly.once.source.support", exactlyOnce ? "enabled" : "disabled")))
                .stack();
        database = new OutboxTable(stack.postgres());
        topics = new Topics(stack);
        proxyPort = stack.proxy().forward(stack.postgres().port());
        TestKafka.of(stack).createTopic(TOPIC, Map.of());
    }

    /** Takes effect at the worker's next start. */
    void install(String debezium) throws IOException, InterruptedException {
        Releases.install(installation, Releases.newestConnectFor(debezium), debezium);
    }

    /** The README's file with this database's address and password. */
    Map<String, String> settings() {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.put("database.port", String.valueOf(proxyPort));
        settings.put("database.dbname", stack.postgres().database());
        settings.put("database.password", stack.cdcPassword());
        return settings;
    }

    void deploy(Map<String, String> changes) throws SQLException {
        Map<String, String> settings = settings();
        settings.putAll(changes);
        stack.connect().put(NAME, ConnectorVariant.json(settings));
        awaitDelivery();
    }

    /** Writes an event to a topic of its own, and returns its id once it has arrived. */
    UUID awaitDelivery() throws SQLException {
        UUID id = database.insert(OutboxRow.of("marker"));
        topics.await("outbox.event.marker", id, SOON);
        return id;
    }

    /** Identifies a slot's replication connection, both to the proxy and over time. */
    int readerPort(String slot) throws SQLException {
        return (int) database.number("SELECT coalesce(max(client_port), 0) FROM pg_stat_replication"
                + " JOIN pg_replication_slots ON pid = active_pid WHERE slot_name = '" + slot + "'");
    }

    void interrupt(String slot, Interruptions interruptions) throws SQLException, IOException {
        stack.proxy().filterRepliesTo(readerPort(slot), interruptions::filter);
    }

    @Override
    public void close() {
        topics.close();
        stack.close();
    }
}
