package io.outboxcdc.it.sql.recovery;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.snapshot.mode.InitialSnapshotter;
import io.debezium.snapshot.mode.NoDataSnapshotter;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;

import java.util.HashMap;
import java.util.Map;

/** The start check of the README's connector, without a worker. */
record TaskStart(Map<String, String> settings) {

    /** The position of a task that lets Debezium create its slot. */
    static final long CREATES_SLOT = 0;

    static TaskStart on(TestDatabase database) {
        return on(database.port(), database.name());
    }

    static TaskStart on(int port, String database) {
        return new TaskStart(ConnectorVariant.shipped("minimal/outbox-connector.json"))
                .with("name", "outbox")
                .with("database.port", Integer.toString(port))
                .with("database.dbname", database);
    }

    TaskStart with(String setting, String value) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.put(setting, value);
        return new TaskStart(changed);
    }

    TaskStart without(String setting) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.remove(setting);
        return new TaskStart(changed);
    }

    long withoutOffset() {
        return from(Map.of());
    }

    /** Returns where the task would start to read. */
    long from(Map<String, ?> offset) {
        Configuration config = Configuration.from(settings);
        ContinuityGuard task = new ContinuityGuard();
        try {
            return task.start(
                            config,
                            new PostgresConnectorConfig(config),
                            settings.getOrDefault("snapshot.mode", "initial").equals("initial")
                                    ? new InitialSnapshotter()
                                    : new NoDataSnapshotter(),
                            () -> offset,
                            Map.of())
                    .position();
        } finally {
            task.stop();
        }
    }
}
