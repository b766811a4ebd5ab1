package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.slot.SlotContext.Server;
import io.outboxcdc.operations.slot.SlotContext.Slot;
import io.outboxcdc.operations.slot.SlotRegistry.Registration;
import io.outboxcdc.operations.table.OutboxTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A slot in its database. The login needs REPLICATION, as {@code outbox_cdc} has; to make a slot anew or to give up events it has to
 * be a member of {@code outbox_owner} too, or a superuser. Not thread-safe.
 */
public final class SlotDatabase {

    /** The prefix of the messages that tell in the WAL what was done; no connector of ours takes it. */
    public static final String LOG_PREFIX = "outbox-operator";

    private static final int FAILOVER_SINCE = 17;

    private static final String SERVER = """
            SELECT (SELECT system_identifier::text FROM pg_control_system()) AS identifier,
                current_database() AS database, pg_is_in_recovery() AS standby,
                CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END::text
                    AS wal_end,
                pg_snapshot_xmin(pg_current_snapshot())::text::bigint AS oldest_open,
                ARRAY(SELECT gid FROM pg_prepared_xacts WHERE prepared < now() - interval '1 minute' ORDER BY prepared)
                    AS prepared
            """;

    private final Connection connection;
    private final String name;
    private final int version;
    private final List<TableId> outboxes;
    private final SlotRegistry registry;

    /** The slot {@code name}, over a connection in auto-commit mode. */
    public SlotDatabase(Connection connection, String name) throws SQLException {
        this(connection, name, List.of(OutboxTables.DEFAULT_TABLE));
    }

    /** The same for a slot that reads these tables instead of {@code public.outbox}. */
    public SlotDatabase(Connection connection, String name, List<TableId> outboxes) throws SQLException {
        this.outboxes = outboxes;
        this.registry = SlotRegistry.of(connection, name, outboxes);
        this.connection = connection;
        this.name = name;
        this.version = connection.getMetaData().getDatabaseMajorVersion();
    }

    /** The slot and its server as they are now. */
    public SlotContext read(Optional<SlotContext.Reader> reader) throws SQLException {
        return new SlotContext(server(), slot(), reader);
    }

    /** Writes what is about to be done into the WAL and, where {@code sql/} has made it, into {@code outbox_slot_log}. */
    public void log(SlotOperation deed, SlotContext situation, Loss loss) throws SQLException {
        log(
                deed.word(),
                situation,
                deed instanceof SlotOperation.Advance advance ? Optional.of(advance.to()) : Optional.empty(),
                loss);
    }

    void log(String action, SlotContext situation, Optional<Lsn> target, Loss loss) throws SQLException {
        String from =
                situation.slot().flatMap(Slot::confirmed).map(Lsn::toString).orElse(null);
        String to = target.map(Lsn::toString).orElse(null);
        Sql.execute(
                connection,
                "SELECT pg_logical_emit_message(true, ?,"
                        + " json_build_object('action', ?::text, 'slot', ?::text, 'by', session_user, 'from', ?::text,"
                        + " 'to', ?::text, 'lost', ?::text)::text)",
                LOG_PREFIX,
                action,
                name,
                from,
                to,
                loss.toString());
        for (TableId outbox : outboxes) {
            TableId log = Sql.related(outbox, "slot_log");
            if (Sql.exists(connection, log, "to_lsn")
                    && Sql.isTrue(connection, "SELECT has_table_privilege(?, 'INSERT')", log.sql())) {
                Sql.execute(
                        connection,
                        "INSERT INTO " + log.sql()
                                + " (action, slot_name, from_lsn, to_lsn, lost) VALUES (?, ?, ?::pg_lsn, ?::pg_lsn, ?)",
                        action,
                        name,
                        from,
                        to,
                        loss.toString());
            }
        }
    }

    /** Whether the audit log says that an unattended recovery has stopped the connector and not resumed it. */
    boolean hasUnattendedStop() throws SQLException {
        for (TableId outbox : outboxes) {
            TableId log = Sql.related(outbox, "slot_log");
            // An operator who has advanced or dropped the slot since then has taken over.
            if (Sql.exists(connection, log, "to_lsn")
                    && Sql.isTrue(
                            connection,
                            "SELECT action = 'stop' FROM " + log.sql()
                                    + " WHERE slot_name = ? AND action IN ('stop', 'resume', 'advance', 'drop') ORDER BY logged_at DESC LIMIT 1",
                            name)) {
                return true;
            }
        }
        return false;
    }

    void recordUnattendedStop(boolean stopped) throws SQLException {
        if (hasUnattendedStop() != stopped) {
            log(stopped ? "stop" : "resume", read(Optional.empty()), Optional.empty(), Loss.NONE);
        }
    }

    /** Ends a pending replay: retention and the task trust the slot from its current position. */
    public void register(String publication) throws SQLException {
        registry.register(publication);
    }

    /** Does it. While events have to be sent again, upkeep is kept from removing them. */
    public void perform(SlotOperation deed, SlotContext situation, Loss loss) throws SQLException {
        if (deed instanceof SlotOperation.Advance advance) {
            if (!loss.isNone()) {
                registry.markReplayPending();
            }
            advance(advance.to());
            return;
        }
        // Whoever may only drop it leaves that to upkeep, which sees that the slot is gone, or another one.
        if (deed instanceof SlotOperation.Recreate || situation.server().mayRegister()) {
            registry.markReplayPending();
        }
        if (situation.slot().isPresent()) {
            Sql.execute(connection, "SELECT pg_drop_replication_slot(?)", name);
        }
        if (deed instanceof SlotOperation.Recreate) {
            boolean failover = situation.slot().map(Slot::failover).orElse(true);
            Sql.execute(
                    connection,
                    "SELECT pg_create_logical_replication_slot(?, 'pgoutput'"
                            + (version >= FAILOVER_SINCE ? ", failover => " + failover : "") + ")",
                    name);
        }
    }

    /** In one transaction with a note for upkeep, which takes a slot that moves without a reader for one that gives events up. */
    private void advance(Lsn to) throws SQLException {
        connection.setAutoCommit(false);
        try {
            registry.noteAdvance();
            Sql.execute(connection, "SELECT pg_replication_slot_advance(?, ?::pg_lsn)", name, to.toString());
            connection.commit();
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    SlotRegistry registry() {
        return registry;
    }

    private Server server() throws SQLException {

        Optional<Registration> registration =
                registry.read().stream().max(Comparator.comparing(Registration::replayPending));
        return Sql.first(
                        connection,
                        SERVER,
                        row -> new Server(
                                row.getString("identifier"),
                                row.getString("database"),
                                row.getBoolean("standby"),
                                version,
                                Lsn.parse(row.getString("wal_end")),
                                row.getLong("oldest_open"),
                                registry.isWritable(),
                                List.of((String[]) row.getArray("prepared").getArray()),
                                registration.map(Registration::publication),
                                registration.map(Registration::at),
                                registration.filter(Registration::replayPending).isPresent()))
                .orElseThrow();
    }

    private Optional<Slot> slot() throws SQLException {
        return new CatalogReader(connection)
                .slot(name)
                .map(slot -> new Slot(
                        slot.logical(),
                        slot.database(),
                        slot.activePid(),
                        slot.lost(),
                        slot.failover(),
                        slot.synced(),
                        slot.restart().map(lsn -> new Lsn(lsn.asLong())),
                        slot.confirmed().map(lsn -> new Lsn(lsn.asLong()))));
    }
}
