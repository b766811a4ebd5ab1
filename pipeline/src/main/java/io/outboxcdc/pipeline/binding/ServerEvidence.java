package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * What a database shows about the readers of its slots. Any login will do: what it may not read is left out.
 *
 * @param addresses the spellings of {@code host:port} that mean this server to a worker too
 * @param slots the logical slots of the database
 * @param receipts for each registered slot, the connector that its receipt names, or empty text
 */
public record ServerEvidence(
        ServerIdentity identity,
        Set<String> addresses,
        Optional<String> systemId,
        Map<String, Slot> slots,
        Map<String, String> receipts,
        Set<String> publications) {

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private static final String SLOTS =
            "SELECT slot_name, active, confirmed_flush_lsn::text FROM pg_replication_slots WHERE database = current_database()";

    /** Reads the row as JSON, because older scripts lack the column. A receipt still names the reader after a new registration. */
    private static final String RECEIPTS =
            "SELECT slot_name, coalesce(to_jsonb(r) #>> '{receipt,connector}', '') FROM %s r";

    public record Slot(boolean active, Optional<Lsn> confirmed) {}

    /** Whether the slot exists, or is registered. */
    public boolean expects(String slot) {
        return slots.containsKey(slot) || receipts.containsKey(slot);
    }

    static ServerEvidence read(Connection connection, Set<String> addresses) throws SQLException {
        Map<String, String> receipts = new HashMap<>();
        for (StoredTable registry : OutboxStore.search(connection, SLOT)) {
            if (registry.isReadable()) {
                Sql.forEach(
                        connection,
                        RECEIPTS.formatted(registry.sql()),
                        row -> receipts.put(row.getString(1), row.getString(2)));
            }
        }
        return new ServerEvidence(
                ServerIdentity.read(connection),
                addresses,
                systemId(connection),
                slots(connection),
                receipts,
                Set.copyOf(Sql.texts(connection, "SELECT pubname FROM pg_publication")));
    }

    static Map<String, Slot> slots(Connection connection) throws SQLException {
        Map<String, Slot> slots = new HashMap<>();
        Sql.forEach(
                connection,
                SLOTS,
                row -> slots.put(
                        row.getString(1),
                        new Slot(
                                row.getBoolean(2),
                                Optional.ofNullable(row.getString(3)).map(Lsn::parse))));
        return slots;
    }

    /** The database's addresses. A loopback address means the same server only to a worker on this host. */
    static Set<String> addresses(DatabaseAddress database, URI connect) {
        boolean localWorker =
                LOOPBACK.contains(String.valueOf(connect.getHost()).toLowerCase(Locale.ROOT));
        Set<String> addresses = new HashSet<>();
        for (String written : database.url().servers()) {
            String server = written.toLowerCase(Locale.ROOT);
            int colon = server.lastIndexOf(':');
            if (colon < 0 || !LOOPBACK.contains(server.substring(0, colon))) {
                addresses.add(server);
            } else if (localWorker) {
                LOOPBACK.forEach(host -> addresses.add(host + server.substring(colon)));
            }
        }
        return addresses;
    }

    /** Managed services can refuse the function. A broken connection fails the next query. */
    private static Optional<String> systemId(Connection connection) {
        try {
            return Optional.of(Sql.text(connection, "SELECT system_identifier::text FROM pg_control_system()"));
        } catch (SQLException refused) {
            return Optional.empty();
        }
    }
}
