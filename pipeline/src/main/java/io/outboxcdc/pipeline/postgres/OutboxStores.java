package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** Opens each outbox's store once, for all readers of one sample or one check. The next one needs a new instance. Not thread-safe. */
public final class OutboxStores {

    private final Connection connection;
    private final Map<TableName, OutboxStore> opened = new HashMap<>();

    public OutboxStores(Connection connection) {
        this.connection = connection;
    }

    public Connection connection() {
        return connection;
    }

    public OutboxStore of(TableName outbox) throws SQLException {
        OutboxStore store = opened.get(outbox);
        if (store == null) {
            store = OutboxStore.open(connection, outbox);
            opened.put(outbox, store);
        }
        return store;
    }
}
