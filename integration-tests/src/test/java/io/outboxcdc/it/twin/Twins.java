package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.core.ConditionTimeoutException;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.UUID;
import java.util.function.Function;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.twin.ReadmePipeline.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/** The README's pipeline with its monitor, and stock Debezium alone. Each reads the same outbox through its own slot. */
final class Twins implements AutoCloseable {

    static final String STOCK = "stock";

    /** The names of the connectors and of their slots. */
    static final List<String> BOTH = List.of(NAME, STOCK);

    static final long SEGMENT_BYTES = 16 << 20;
    /** The limit for an offset, however many partitions are idle. */
    static final int OFFSET_BYTES = 1_000;

    static final int PARTITIONS = 64;

    final ReadmePipeline pipeline;
    final LocalStack stack;
    final OutboxTable database;
    final SequencedEvents events;
    private final SlotMonitor monitor;

    Twins(ReadmePipeline pipeline, Path folder) throws Exception {
        this.pipeline = pipeline;
        stack = pipeline.stack;
        database = pipeline.database;
        // A transaction of a few megabytes then spills, as one of hundreds does by default.
        database.execute("ALTER ROLE outbox_cdc SET logical_decoding_work_mem = '1MB'");
        database.execute("ALTER ROLE outbox_monitor PASSWORD 'twin'");
        database.execute("CREATE TABLE business (filler text)");
        database.execute("CREATE PUBLICATION stock FOR TABLE outbox");
        database.execute("SELECT pg_create_logical_replication_slot('stock', 'pgoutput')");
        // Requests then reach their full size, so a quota delays each for several seconds.
        try (Admin admin = TestKafka.of(stack).admin()) {
            admin.createPartitions(Map.of(ReadmePipeline.TOPIC, NewPartitions.increaseTo(PARTITIONS)))
                    .all()
                    .get();
            admin.createTopics(List.of(new NewTopic("stock.event.order", PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
        stack.connect().put(STOCK, ConnectorVariant.json(stockSettings()));
        pipeline.deploy(Map.of());
        events = new SequencedEvents(stack, stack.postgres(), ReadmePipeline.TOPIC, 4 * PARTITIONS, 1_000);
        monitor = TestMonitors.start(
                folder,
                Map.of("PASSWORD", "twin"),
                List.of(
                        "databases=shop",
                        "database.shop.jdbc.url=" + TestStacks.jdbcUrl(stack.postgres()),
                        "database.shop.password=${env:PASSWORD}",
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + stack.connectUrl()));
    }

    /** Restarts both connectors with their own settings and the changes for their name. */
    void reconfigure(Function<String, Map<String, String>> changes) {
        for (String name : BOTH) {
            Map<String, String> settings = name.equals(STOCK) ? stockSettings() : pipeline.settings();
            settings.putAll(changes.apply(name));
            stop(name);
            stack.connect().put(name, ConnectorVariant.json(settings));
            stack.connect().resume(name);
        }
    }

    /** Stops a connector, and waits until it has released the slot with its name. */
    void stop(String name) {
        stack.connect().stop(name);
        await().atMost(SOON).until(() -> !database.slotIsRead(name));
    }

    private Map<String, String> stockSettings() {
        Map<String, String> settings = pipeline.settings();
        settings.keySet()
                .removeIf(name -> !name.matches("database.*|plugin.name|table.include.list|snapshot.mode|transforms"));
        List.of("topic.prefix", "slot.name", "publication.name").forEach(name -> settings.put(name, STOCK));
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter");
        settings.put("transforms.outbox.route.by.field", "aggregate_type");
        settings.put("transforms.outbox.table.field.event.key", "aggregate_id");
        settings.put("transforms.outbox.route.topic.replacement", "stock.event.${routedByValue}");
        return settings;
    }

    /** Fails if our task fails, or loses or reorders an event. The stock task is restarted, as its operator would. */
    void awaitDelivery() throws Exception {
        pipeline.awaitDelivery();
        events.awaitAll();
        for (int attempt = 0; attempt < 3; attempt++) {
            if (stockDelivers()) {
                return;
            }
        }
        restartWorker();
        await("stock Debezium").atMost(SOON).pollInSameThread().until(this::stockDelivers);
    }

    /** If Debezium 3.2 is stopped while Kafka is down, its former task can keep the slot until the worker restarts. */
    private void restartWorker() {
        System.out.println("  The stock task needed a restart of the worker.");
        stack.connectProcess().stop();
        stack.connectProcess().start();
    }

    /** Each attempt has a new event, because older versions can skip one after a restart. */
    private boolean stockDelivers() throws SQLException {
        UUID marker = pipeline.awaitDelivery();
        ReportedState status = stack.connect().status(STOCK).orElseThrow();
        if (status.hasFailed()) {
            System.out.println("  The stock task needed a restart.");
            stack.connect().restart(STOCK, false);
        }
        try {
            pipeline.topics.await("stock.event.marker", marker, Duration.ofSeconds(15));
            return true;
        } catch (ConditionTimeoutException late) {
            System.out.println("  The stock task has not delivered yet: " + status);
            return false;
        }
    }

    /** A counter of {@code pg_stat_replication_slots}. */
    long statistic(String column, String slot) throws SQLException {
        return database.number("SELECT " + column + " FROM pg_stat_replication_slots WHERE slot_name = '" + slot + "'");
    }

    long retainedBytes(String slot) throws SQLException {
        return database.number(
                "SELECT pg_current_wal_lsn() - restart_lsn FROM pg_replication_slots WHERE slot_name = '" + slot + "'");
    }

    /** Waits for an offset, because a task that has just started stores its first one after it has delivered. */
    double averageOffsetBytesSince(long epochMillis) {
        return await("an offset")
                .atMost(SOON)
                .pollDelay(Duration.ZERO)
                .until(() -> storedOffsetBytesSince(epochMillis), OptionalDouble::isPresent)
                .orElseThrow();
    }

    private OptionalDouble storedOffsetBytesSince(long epochMillis) {
        return pipeline.topics.records("outbox-connect-offsets").stream()
                .filter(record -> record.timestamp() >= epochMillis && new String(record.key(), UTF_8).contains(NAME))
                .mapToInt(record -> record.value().length)
                .average();
    }

    /** The metrics of the actions that the monitor has taken. */
    List<String> monitorActions() throws IOException {
        return TestMonitors.page(monitor.url(), "/metrics")
                .lines()
                .filter(line -> line.startsWith("outbox_slot_actions_total") && !line.matches(".* 0(\\.0)?"))
                .toList();
    }

    @Override
    public void close() {
        monitor.close();
        events.close();
    }
}
