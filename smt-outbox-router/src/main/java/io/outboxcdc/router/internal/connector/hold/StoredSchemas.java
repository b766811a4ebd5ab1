package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Settings;
import org.apache.kafka.connect.data.Schema;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The schemas of held change records. Each is stored once, because it is larger than most rows. Unusable after a failed transaction. */
final class StoredSchemas {

    private static final int MAX_CACHED = 256;

    private final HoldSession session;
    private final Settings.Columns columns;
    private final IdentityHashMap<Schema, String> ids = new IdentityHashMap<>();
    private final Map<String, StoredLayout> schemas = new HashMap<>();

    StoredSchemas(HoldSession session, Settings.Columns columns) {
        this.columns = columns;
        this.session = session;
    }

    String store(Schema schema) throws SQLException {
        String id = ids.get(schema);
        if (id == null) {
            byte[] definition = new StoredLayout(schema, Optional.of(columns)).toBytes();
            id = UUID.nameUUIDFromBytes(definition).toString();
            session.execute("INSERT INTO {hold_schema} VALUES (?::uuid, ?) ON CONFLICT DO NOTHING", id, definition);
            remember(ids, schema, id);
        }
        return id;
    }

    StoredLayout read(String id) throws SQLException {
        StoredLayout schema = schemas.get(id);
        if (schema == null) {
            schema = session.list(
                            "SELECT definition FROM {hold_schema} WHERE schema_id = ?::uuid",
                            row -> StoredLayout.of(row.getBytes(1)),
                            id)
                    .get(0);
            remember(schemas, id, schema);
        }
        return schema;
    }

    private static <K, V> void remember(Map<K, V> cache, K key, V value) {
        if (cache.size() == MAX_CACHED) {
            cache.clear();
        }
        cache.put(key, value);
    }
}
