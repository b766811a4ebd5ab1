package io.outboxcdc.router.internal.connector.task;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Partition;
import io.debezium.spi.schema.DataCollectionId;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.OrderGuard;
import io.outboxcdc.router.internal.connector.delivery.StockTopics;
import io.outboxcdc.router.internal.connector.hold.ColumnCatalog;
import io.outboxcdc.router.internal.connector.hold.DatabaseRetry;
import io.outboxcdc.router.internal.connector.hold.KeptRowWriter;
import io.outboxcdc.router.internal.link.Routed;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.smt.decode.CurrentColumns;
import io.outboxcdc.router.internal.smt.decode.TableName;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Gives the router the connector's settings, and so access to the database, under Debezium's own task or engine. Debezium passes its
 * configuration to every provider of signal actions before it streams, so this needs no setting. It provides no action.
 *
 * <p>Every Debezium connector on the class path loads this class, so only {@link Postgres} may refer to the PostgreSQL connector.
 */
public final class StockTaskLink implements SignalActionProvider, TaskLink {

    private static final String POSTGRES_CONFIG = "io.debezium.connector.postgresql.PostgresConnectorConfig";

    private record Source(String topicPrefix, String database) {}

    /** The tasks' configurations. The references are weak, because nothing reports the end of a task. */
    private static final Map<Source, WeakReference<CommonConnectorConfig>> TASKS = new ConcurrentHashMap<>();

    /**
     * One writer per source that publishes to another broker. Nothing scans its dead letters later, so the row of every one is
     * recorded.
     */
    private static final Map<Source, KeptRowWriter> WITHOUT_KAFKA = new ConcurrentHashMap<>();

    private static final Map<String, List<String>> SIGNAL_TABLES = new ConcurrentHashMap<>();

    private @Nullable StockTopics topics;

    /** Records the signal tables of a starting task, by its topic prefix. Connect shows a transform only its own options. */
    public static void registerSignalTables(Map<String, String> connector) {
        String tables = connector.getOrDefault("signal.data.collection", "").replace("\"", "");
        SIGNAL_TABLES.put(
                connector.getOrDefault("topic.prefix", ""),
                List.of(tables.strip().split("\\s*,\\s*", -1)));
    }

    @Override
    public Optional<List<String>> signalTables(String topicPrefix) {
        return Optional.ofNullable(SIGNAL_TABLES.get(topicPrefix));
    }

    @Override
    public <P extends Partition> Map<String, SignalAction<P>> createActions(
            EventDispatcher<P, ? extends DataCollectionId> dispatcher,
            ChangeEventSourceCoordinator<P, ?> coordinator,
            CommonConnectorConfig config) {
        if (config.getClass().getName().equals(POSTGRES_CONFIG)
                && settings(config).hasRouter()) {
            ConnectorSettings settings = settings(config);
            OrderGuard.require(() -> DebeziumField.QUEUE.of(dispatcher), settings);
            registerSignalTables(settings.all());
            TASKS.values().removeIf(task -> task.get() == null);
            Source source = new Source(config.getLogicalName(), settings.all().getOrDefault("database.dbname", ""));
            TASKS.put(source, new WeakReference<>(config));
            WITHOUT_KAFKA.compute(source, (same, previous) -> {
                if (previous != null) {
                    previous.close();
                }
                return settings.hasOtherBroker() ? Postgres.open(config) : null;
            });
            try (KeptRowWriter rows = Postgres.open(config)) {
                rows.reportLimit();
            }
        }
        return Map.of();
    }

    @Override
    public Routed route(ConnectRecord<?> change, Function<ConnectRecord<?>, Routed> router) {
        Routed routed = router.apply(change);
        routed.letter().ifPresent(letter -> keepRow(change, letter));
        return routed;
    }

    /** Debezium passes its configuration only after a snapshot, whose rows thus cannot be kept. */
    private static void keepRow(ConnectRecord<?> change, WholeCopyRule letter) {
        // The map's lock serializes the engine's threads.
        KeptRowWriter shared = WITHOUT_KAFKA.computeIfPresent(sourceOf(change), (same, rows) -> {
            rows.keep(List.of(letter));
            return rows;
        });
        if (shared != null) {
            return;
        }
        Optional<CommonConnectorConfig> config = task(change);
        if (config.isEmpty() || !letter.needsRow()) {
            letter.enforce(RowProtection.UNSUPPORTED);
            return;
        }
        try (KeptRowWriter rows = Postgres.open(config.get())) {
            rows.keep(List.of(letter));
        }
    }

    @Override
    public <R extends ConnectRecord<R>> R publish(R event, boolean expanded) {
        StockTopics opened = openTopics();
        if (opened != null) {
            opened.beforeEvent(event.topic());
        }
        return event;
    }

    @Override
    public boolean keepsLetters(String topic) {
        StockTopics opened = openTopics();
        return opened == null || opened.keepsLetters(topic);
    }

    @Override
    public void routerClosed() {
        if (topics != null) {
            topics.close();
        }
    }

    private @Nullable StockTopics openTopics() {
        if (topics == null) {
            topics = StockTopics.open().orElse(null);
        }
        return topics;
    }

    @Override
    public Masking masking(ConnectRecord<?> record) {
        // MySQL and a snapshot have no registered configuration, but the worker's task has the settings.
        return Optional.ofNullable(openTopics())
                .map(StockTopics::settings)
                .or(() -> task(record).map(StockTaskLink::settings))
                .map(settings -> settings.laterTransforms().masking())
                .orElse(Masking.NONE);
    }

    @Override
    public boolean maySkip(ConnectRecord<?> record) {
        // During a snapshot, the registered configuration may still be that of the previous task.
        return "r".equals(member(record.value(), "op"))
                || task(record)
                        .map(config -> settings(config).toleratesErrors())
                        .orElse(true);
    }

    @Override
    public Optional<CurrentColumns> columns(ConnectRecord<?> record, TableName table) {
        return task(record).flatMap(config -> Postgres.catalog(config).read(table));
    }

    private static Optional<CommonConnectorConfig> task(ConnectRecord<?> record) {
        return Optional.ofNullable(TASKS.get(sourceOf(record))).map(WeakReference::get);
    }

    private static Source sourceOf(ConnectRecord<?> record) {
        return new Source(source(record, "name"), source(record, "db"));
    }

    private static String source(ConnectRecord<?> record, String field) {
        return member(member(record.value(), "source"), field) instanceof String text ? text : "";
    }

    private static @Nullable Object member(@Nullable Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null ? struct.get(name) : null;
    }

    private static final class Postgres {

        static ColumnCatalog catalog(CommonConnectorConfig config) {
            return new ColumnCatalog(stream(config), DatabaseRetry.LIMITED);
        }

        static KeptRowWriter open(CommonConnectorConfig config) {
            return new KeptRowWriter(
                    stream(config), TopicCatalog.UNKNOWN, DatabaseRetry.LIMITED, new DisabledSafeguards());
        }

        @SuppressWarnings("deprecation") // as below
        private static StreamSettings stream(CommonConnectorConfig config) {
            return StreamSettings.of(config.getConfig(), (PostgresConnectorConfig) config);
        }
    }

    @SuppressWarnings("deprecation") // nothing else has the transforms' options
    private static ConnectorSettings settings(CommonConnectorConfig config) {
        return ConnectorSettings.of(config.getConfig().asMap());
    }
}
