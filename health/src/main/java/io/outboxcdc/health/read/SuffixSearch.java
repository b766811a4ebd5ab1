package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/**
 * Finds outboxes by the end of their supporting tables' names, which no index of the catalog covers. It remembers the outboxes,
 * and usually reads only the relations created since. Not thread-safe.
 */
final class SuffixSearch {

    /** A full search also finds a renamed table, and one that was committed after another with a higher OID. */
    private static final Duration FULL_SEARCH_INTERVAL = Duration.ofMinutes(5);

    private static final Comparator<TableName> BY_NAME =
            Comparator.comparing(TableName::schema).thenComparing(TableName::table);

    private static final List<SupportingTable> KINDS = List.of(SLOT, RELAY, WAITING);

    /** The OID is a literal, because a generic plan would scan the catalog. */
    private static final String NEWER = """
            SELECT (SELECT max(oid) FROM pg_class), ARRAY(SELECT relname::text FROM pg_class
                WHERE oid > '%d'::oid AND relkind IN ('r', 'v') AND relname ~ '.(%s|%s|%s)$') AS names""";

    private final Map<SupportingTable, Set<TableName>> found = new EnumMap<>(SupportingTable.class);
    private @Nullable Connection searchedOn;
    private @Nullable OutboxStores searchedFor;
    private long fullSearchNanos;
    private long highestOid;

    /** Adds the outboxes that were installed since the last call. */
    private void update(Connection connection) throws SQLException {
        // A new connection may lead to another server.
        if (!connection.equals(searchedOn) || System.nanoTime() - fullSearchNanos > FULL_SEARCH_INTERVAL.toNanos()) {
            searchedOn = connection;
            fullSearchNanos = System.nanoTime();
            highestOid = 0;
            found.clear();
        }
        Sql.forEach(connection, NEWER.formatted(highestOid, SLOT.suffix(), RELAY.suffix(), WAITING.suffix()), row -> {
            for (SupportingTable kind : KINDS) {
                add(connection, kind, Sql.array(row, "names"));
            }
            highestOid = row.getLong(1);
        });
    }

    /** The outboxes that still have this table. It must be the slot registry, the relay's instances, or the view of the holds. */
    List<TableName> outboxes(OutboxStores stores, SupportingTable kind) throws SQLException {
        if (!stores.equals(searchedFor)) {
            update(stores.connection());
            searchedFor = stores;
        }
        Set<TableName> known = found.getOrDefault(kind, Set.of());
        List<String> gone = new ArrayList<>();
        for (TableName outbox : List.copyOf(known)) {
            if (!stores.of(outbox).table(kind).exists()) {
                known.remove(outbox);
                gone.add(kind.nameBeside(outbox));
            }
        }
        // Their schema may only have been renamed.
        add(stores.connection(), kind, gone);
        return List.copyOf(known);
    }

    private void add(Connection connection, SupportingTable kind, List<String> names) throws SQLException {
        List<String> ofKind =
                names.stream().filter(name -> name.endsWith(kind.suffix())).toList();
        if (!ofKind.isEmpty()) {
            for (StoredTable table : OutboxStore.search(connection, kind, ofKind)) {
                found.computeIfAbsent(kind, _ -> new TreeSet<>(BY_NAME)).add(table.outbox(TableName::new));
            }
        }
    }
}
