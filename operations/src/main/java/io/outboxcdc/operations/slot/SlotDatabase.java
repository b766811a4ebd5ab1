package io.outboxcdc.operations.slot;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.operations.slot.SlotContext.Server;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.StalledReader;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;

/** Reads and changes a slot. The login needs REPLICATION, and to recreate the slot or skip events, the outbox owner's privileges. */
public final class SlotDatabase {

    /** The prefix of the commands' own logical messages, which the connector ignores. */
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

    /** Whether no connector has delivered since a manual advance or recreation. Without {@code delivered_at}, any such operation counts. */
    private static final String NO_GAP_PASSED = """
            SELECT NOT EXISTS (SELECT FROM %s AS log WHERE log.slot_name = registry.slot_name AND action IN ('advance', 'recreate')
                AND logged_at > registered_at AND logged_at < coalesce(delivered_at, 'infinity'))
            FROM %s AS registry WHERE slot_name = ?""";

    private static final String HAS_READER = """
            SELECT active OR wal_status <> 'lost' AND EXISTS (SELECT FROM pg_stat_activity WHERE application_name = left(?::text || slot_name, 63))
            FROM pg_replication_slots WHERE slot_name = ?""";

    private final Connection connection;
    private final String name;
    private final int version;
    private final List<TableName> outboxes;
    private final SlotRegistry registry;

    /** For {@code public.outbox}, over a connection in auto-commit mode. */
    public SlotDatabase(Connection connection, String name) throws SQLException {
        this(connection, name, List.of(TableName.OUTBOX));
    }

    public SlotDatabase(Connection connection, String name, List<TableName> outboxes) throws SQLException {
        this.outboxes = outboxes;
        this.registry = SlotRegistry.of(connection, name, outboxes);
        this.connection = connection;
        this.name = name;
        this.version = connection.getMetaData().getDatabaseMajorVersion();
    }

    public SlotContext read(Optional<ConnectorFacts> reader) throws SQLException {
        return new SlotContext(server(), new CatalogReader(connection).slot(name), reader);
    }

    /** Records the operation in the server's log, and in {@code outbox_slot_log} if that exists. */
    public void log(SlotOperation operation, SlotContext context, Loss loss) throws SQLException {
        if (!(operation instanceof SlotOperation.Recreate)) {
            // The operator has taken over from any unattended recovery.
            stopMarker().set(false);
        }
        log(
                operation.command(),
                context,
                operation instanceof SlotOperation.Advance advance ? Optional.of(advance.to()) : Optional.empty(),
                loss);
    }

    public void log(String action, SlotContext context, Optional<Lsn> target, Loss loss) throws SQLException {
        String from = context.slot()
                .flatMap(ReplicationSlot::confirmed)
                .map(Lsn::toString)
                .orElse(null);
        String to = target.map(Lsn::toString).orElse(null);
        Sql.execute(
                connection,
                "SELECT set_config('outbox_script.operation',"
                        + " json_build_object('action', ?::text, 'slot', ?::text, 'by', session_user, 'from', ?::text,"
                        + " 'to', ?::text, 'lost', ?::text)::text, false);"
                        + " DO $$ BEGIN RAISE LOG '" + LOG_PREFIX
                        + ": %', current_setting('outbox_script.operation'); END $$",
                action,
                name,
                from,
                to,
                loss.toString());
        for (TableName outbox : outboxes) {
            StoredTable log = OutboxStore.probe(connection, outbox, SLOT_LOG);
            if (log.allows("INSERT")) {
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

    /** Whether an unattended recovery has stopped the connector and not resumed it. */
    public boolean hasUnattendedStop() throws SQLException {
        for (TableName outbox : outboxes) {
            StoredTable log = OutboxStore.probe(connection, outbox, SLOT_LOG);
            // An operator who has advanced or dropped the slot since then has taken over.
            if (log.exists()
                    && Sql.isTrue(
                            connection,
                            "SELECT action = 'stop' FROM " + log.sql()
                                    + " WHERE slot_name = ? AND action IN ('stop', 'resume', 'advance', 'drop') ORDER BY logged_at DESC LIMIT 1",
                            name)) {
                return true;
            }
        }
        return stopMarker().isSet();
    }

    /**
     * Whether delivered events may follow missing ones: Kafka lost records, or the connector may have streamed after a manual advance or
     * recreation that no replay has repaired. True without an audit log.
     */
    public boolean mayHavePassedGap() throws SQLException {
        if (registry.lostByKafka()) {
            return true;
        }
        for (TableName outbox : outboxes) {
            StoredTable log = OutboxStore.probe(connection, outbox, SLOT_LOG);
            if (!log.exists()
                    || !Sql.isTrue(
                            connection, NO_GAP_PASSED.formatted(log.sql(), SLOT.sql(connection, outbox)), name)) {
                return true;
            }
        }
        return false;
    }

    /** The role that this login lacks for {@link #recordUnattendedStop} on the user's own table. */
    public Optional<String> missingOwnerRole() throws SQLException {
        return registry.outboxes().isEmpty() ? stopMarker().missingRole() : Optional.empty();
    }

    public void recordUnattendedStop(OutboxTables captured) throws SQLException {
        if (registry.outboxes().isEmpty()) {
            stopMarker().install(captured);
        }
        recordStop(true);
    }

    public void clearUnattendedStop() throws SQLException {
        recordStop(false);
    }

    private void recordStop(boolean stopped) throws SQLException {
        if (hasUnattendedStop() != stopped) {
            stopMarker().set(stopped);
            log(stopped ? "stop" : "resume", read(Optional.empty()), Optional.empty(), Loss.NONE);
        }
    }

    private StopMarker stopMarker() {
        return new StopMarker(connection, name, outboxes.stream().findFirst().orElse(TableName.OUTBOX));
    }

    /** Ends a pending replay: retention and the task trust the slot from its current position. */
    public void register(String publication) throws SQLException {
        UnfinishedList.discard(connection, outboxes, name);
        registry.register(publication);
    }

    /** Records that the rows of the transactions before this one are accounted for. A failure must not interrupt the recovery. */
    public void markCompared(long before, Consumer<String> progress) {
        for (TableName outbox : outboxes) {
            try {
                new ComparisonMark(connection, name).writeRecovered(outbox, before);
            } catch (SQLException e) {
                progress.accept("The recovery of " + outbox.unquoted() + " is not recorded: " + SqlErrors.firstLine(e)
                        + ". If OutboxEventsOwed keeps firing, rerun the command as the table's owner.");
            }
        }
    }

    /** Like {@link #register}, but retention waits until the task has published the slot's list. */
    public void registerAfterList(String publication) throws SQLException {
        SqlTransactions.run(connection, () -> {
            registry.register(publication);
            registry.markListed();
        });
    }

    /** Whether a task reads the slot, or has let go of it until it can take more, as during a long recovery list. */
    public boolean hasReader() throws SQLException {
        return Sql.isTrue(connection, HAS_READER, StalledReader.PREFIX, name);
    }

    public Optional<UnfinishedList> unfinishedList() throws SQLException {
        return UnfinishedList.find(connection, outboxes, name);
    }

    /** Recreates the slot over a replication connection, which alone reports the current timeline. */
    public NewSlot recreate(Connection replication, SlotContext context, Loss loss) throws SQLException {
        perform(new SlotOperation.Drop(), context, loss);
        return NewSlot.create(replication, name, needsFailover(context));
    }

    private boolean needsFailover(SlotContext context) {
        return version >= FAILOVER_SINCE
                && context.slot().map(ReplicationSlot::failover).orElse(true);
    }

    /** Applies the operation, and suspends retention if it skips events. */
    public void perform(SlotOperation operation, SlotContext context, Loss loss) throws SQLException {
        if (operation instanceof SlotOperation.Advance advance) {
            if (!loss.isNone()) {
                registry.markReplayPending();
            }
            advance(advance.to());
            return;
        }
        // If this role cannot update the registry, maintenance notices the missing slot itself.
        if (operation instanceof SlotOperation.Recreate || context.server().mayRegister()) {
            registry.markReplayPending();
        }
        if (context.slot().isPresent()) {
            Sql.execute(connection, "SELECT pg_drop_replication_slot(?)", name);
        }
        if (operation instanceof SlotOperation.Recreate) {

            Sql.execute(
                    connection,
                    "SELECT pg_create_logical_replication_slot(?, 'pgoutput'"
                            + (needsFailover(context) ? ", failover => true" : "") + ")",
                    name);
        }
    }

    /** Updates the registry in the same transaction, because maintenance treats an idle slot that moves as having skipped events. */
    private void advance(Lsn to) throws SQLException {
        SqlTransactions.run(connection, () -> {
            registry.noteAdvance();
            Sql.execute(connection, "SELECT pg_replication_slot_advance(?, ?::pg_lsn)", name, to.toString());
        });
    }

    public SlotRegistry registry() {
        return registry;
    }

    private Server server() throws SQLException {

        Optional<SlotRegistration> registration =
                registry.read().stream().max(Comparator.comparing(SlotRegistration::replayPending));
        return Sql.first(
                        connection,
                        SERVER,
                        row -> new Server(
                                row.getString("identifier"),
                                row.getString("database"),
                                row.getBoolean("standby"),
                                Lsn.parse(row.getString("wal_end")),
                                row.getLong("oldest_open"),
                                registry.isWritable(),
                                List.of((String[]) row.getArray("prepared").getArray()),
                                registration))
                .orElseThrow();
    }
}
