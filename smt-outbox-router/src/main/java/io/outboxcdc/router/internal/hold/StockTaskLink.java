package io.outboxcdc.router.internal.hold;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.signal.actions.SignalAction;
import io.debezium.pipeline.signal.actions.SignalActionProvider;
import io.debezium.pipeline.spi.Partition;
import io.debezium.spi.schema.DataCollectionId;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.route.Verdict;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Protects the rows of dead letters under Debezium's own task, where the router has no access to the database. Debezium passes its
 * configuration to every provider of signal actions before it streams, so this needs no setting. It provides no action.
 */
public final class StockTaskLink implements SignalActionProvider {

    private record Source(String topicPrefix, String database) {}

    /** Weak, because nothing reports the end of a task. */
    private static final Map<Source, WeakReference<PostgresConnectorConfig>> TASKS = new ConcurrentHashMap<>();

    @Override
    public <P extends Partition> Map<String, SignalAction<P>> createActions(
            EventDispatcher<P, ? extends DataCollectionId> dispatcher,
            ChangeEventSourceCoordinator<P, ?> coordinator,
            CommonConnectorConfig config) {
        if (config instanceof PostgresConnectorConfig postgres
                && new HoldOptions(settings(postgres).asMap()).hasRouter()) {
            TASKS.values().removeIf(task -> task.get() == null);
            TASKS.put(
                    new Source(postgres.getLogicalName(), settings(postgres).getString("database.dbname", "")),
                    new WeakReference<>(postgres));
            write(postgres, KeptRows::reportLimit);
        }
        return Map.of();
    }

    /** Takes a connection each time, so only for a letter that omits a column. The reported limit covers a snapshot's. */
    static void keep(ConnectRecord<?> record, Verdict.DeadLetter letter, boolean complete) {
        if (!KeptRows.isOnlyCopy(letter, complete)) {
            return;
        }
        WeakReference<PostgresConnectorConfig> task =
                TASKS.get(new Source(source(record, "name"), source(record, "db")));
        PostgresConnectorConfig config = task == null ? null : task.get();
        if (config != null) {
            write(config, rows -> rows.keep(letter, complete));
        }
    }

    private static String source(ConnectRecord<?> record, String field) {
        return member(member(record.value(), "source"), field) instanceof String text ? text : "";
    }

    private static @Nullable Object member(@Nullable Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null ? struct.get(name) : null;
    }

    private static void write(PostgresConnectorConfig config, Consumer<KeptRows> change) {
        Configuration settings = settings(config);
        KeptRows rows = new KeptRows(StreamSettings.of(settings, config), new HoldOptions(settings.asMap()));
        try {
            change.accept(rows);
        } finally {
            rows.close();
        }
    }

    @SuppressWarnings("deprecation") // nothing else has the transforms' options
    private static Configuration settings(PostgresConnectorConfig config) {
        return config.getConfig();
    }
}
