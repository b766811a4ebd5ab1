package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.ServerEvidence.Registration;
import io.outboxcdc.pipeline.binding.ServerEvidence.Slot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.Receipt;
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

/** Reads {@link ServerEvidence}. Any login will do: what it may not read is left out. */
record EvidenceReader(Connection connection) {

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private static final String SLOTS = """
            SELECT slot_name, active, confirmed_flush_lsn::text FROM pg_replication_slots WHERE database = current_database()""";

    /** Reads the row as JSON, because older scripts lack columns. A receipt still names the reader after a new registration. */
    private static final String REGISTRATIONS = """
            SELECT slot_name, registered_lsn::text, j #>> '{receipt,connector}',
                %s IS NOT NULL AND (j ->> 'delivered_at')::timestamptz > pg_postmaster_start_time()
            FROM %s r, to_jsonb(r) j""";

    private static final String IDENTIFIER = "SELECT system_identifier::text FROM pg_control_system()";
    private static final String TIMELINE =
            "SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int::text";
    private static final String END =
            "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END)::text";

    ServerEvidence read(Set<String> addresses) throws SQLException {
        boolean standby = Sql.isTrue(connection, "pg_is_in_recovery()");
        return new ServerEvidence(
                Sql.text(connection, "SELECT current_database()"),
                addresses,
                unlessRefused(IDENTIFIER),
                standby ? 0 : unlessRefused(TIMELINE).map(Integer::parseInt).orElse(0),
                standby,
                slots(),
                registrations(),
                Set.copyOf(Sql.texts(connection, "SELECT pubname FROM pg_publication")));
    }

    Map<String, Slot> slots() throws SQLException {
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

    /** The end of the WAL. */
    Lsn end() throws SQLException {
        return Lsn.parse(Sql.text(connection, END));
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

    private Map<String, Registration> registrations() throws SQLException {
        Map<String, Registration> registrations = new HashMap<>();
        for (StoredTable registry : OutboxStore.search(connection, SLOT)) {
            if (!registry.isReadable()) {
                continue;
            }
            Sql.forEach(
                    connection,
                    REGISTRATIONS.formatted(Receipt.IF_VALID, registry.sql()),
                    row -> registrations.put(
                            row.getString(1),
                            new Registration(
                                    Lsn.parse(row.getString(2)),
                                    Optional.ofNullable(row.getString(3)),
                                    row.getBoolean(4))));
        }
        return registrations;
    }

    /** Managed services refuse some functions. A broken connection fails the next query. */
    private Optional<String> unlessRefused(String query) {
        try {
            return Optional.of(Sql.text(connection, query));
        } catch (SQLException refused) {
            return Optional.empty();
        }
    }
}
