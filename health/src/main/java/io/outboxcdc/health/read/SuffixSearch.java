package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/**
 * Finds an outbox's supporting tables by the end of their names, which no index of the catalog covers. It remembers its results,
 * and usually reads only the relations created since. Not thread-safe.
 */
final class SuffixSearch {

    /** A full search also finds a renamed table, and one that was committed after another with a higher OID. */
    private static final Duration FULL_SEARCH_INTERVAL = Duration.ofMinutes(5);

    /** The OID is a literal, because a generic plan would scan the catalog. */
    private static final String NEWER = """
            SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE c.oid > '%d'::oid AND relkind IN ('r', 'v') AND relname ~ '.(%s|%s|%s)$'""";

    private final Set<TableName> found = new LinkedHashSet<>();
    private @Nullable Connection searchedOn;
    private long fullSearchNanos;
    private long highestOid;

    /** The tables of this kind that still exist. It must be the slot registry, the relay's instances, or the view of the holds. */
    List<StoredTable> tables(Connection connection, SupportingTable kind) throws SQLException {
        List<String> names =
                search(connection, kind).map(TableName::table).distinct().toList();
        return names.isEmpty() ? List.of() : OutboxStore.search(connection, kind, names);
    }

    /** The outboxes that the relations with this suffix would belong to. Some may have been dropped, or be unrelated to an outbox. */
    List<TableName> outboxes(Connection connection, SupportingTable kind) throws SQLException {
        return tables(connection, kind).stream()
                .map(table -> table.outbox(TableName::new))
                .toList();
    }

    private Stream<TableName> search(Connection connection, SupportingTable kind) throws SQLException {
        // A new connection may lead to another server.
        if (!connection.equals(searchedOn) || System.nanoTime() - fullSearchNanos > FULL_SEARCH_INTERVAL.toNanos()) {
            searchedOn = connection;
            fullSearchNanos = System.nanoTime();
            highestOid = 0;
            found.clear();
        }
        long highest = Sql.number(connection, "SELECT max(oid) FROM pg_class");
        if (highest > highestOid) {
            found.addAll(Sql.list(
                    connection,
                    NEWER.formatted(highestOid, SLOT.suffix(), RELAY.suffix(), WAITING.suffix()),
                    row -> new TableName(row.getString(1), row.getString(2))));
        }
        highestOid = highest;
        return found.stream().filter(table -> table.table().endsWith(kind.suffix()));
    }
}
