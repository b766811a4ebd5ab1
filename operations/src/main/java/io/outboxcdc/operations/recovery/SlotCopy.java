package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.EventTable;
import io.outboxcdc.operations.slot.OtherChanges;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Relation;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.postgresql.PGConnection;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Finds what only a slot holds, by reading a temporary copy of it. The slot itself stays free for its connector. Each reading continues
 * the last one, so the copy retains little WAL. The server drops the copy when its session ends or fails. Not thread-safe.
 */
final class SlotCopy implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int BATCH = 10_000;

    /** Each has a whole payload. */
    private static final int ROWS_IN_MEMORY = 32;

    /** The timeouts free the copy's WAL if this process hangs. */
    private static final String PREPARE = """
            SET idle_session_timeout = '5min'; SET idle_in_transaction_session_timeout = '5min'; SET tcp_user_timeout = '5min';
            CREATE TEMPORARY TABLE slot_event (target int, id text, committed bigint)""";

    private static final String READ = """
            SELECT data FROM pg_logical_slot_get_binary_changes(?, NULL, ?, 'proto_version', '1', 'publication_names', ?)""";

    private static final String INSERT =
            "INSERT INTO pg_temp.slot_event SELECT * FROM unnest(?::int[], ?::text[], ?::bigint[])";

    /** Retention may have deleted the rows that the connector has confirmed since the copy was made. */
    private static final String UNCONFIRMED = """
            SELECT count(*) FROM pg_temp.slot_event WHERE target = ?
                AND committed >= (SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = ?)::bigint""";

    private static final String NOT_IN = " AND NOT EXISTS (SELECT FROM %s AS event WHERE event.%s = slot_event.id::%s)";

    private record Event(int target, String id, long committed) {}

    private final Connection session;
    private final String slot;
    private final Pipeline pipeline;
    private final List<MappedTable> tables;
    private final Map<Integer, Relation> relations = new HashMap<>();
    private final List<Event> batch = new ArrayList<>();
    private Optional<TableName> otherTable = Optional.empty();
    private long committed;
    private long messages;

    private SlotCopy(Connection session, String slot, Pipeline pipeline) throws SQLException {
        this.session = session;
        this.slot = slot;
        this.pipeline = pipeline;
        this.tables = OutboxTables.of(Optional.of(pipeline)).selected(session);
    }

    /** Fails if another instance has a copy, or all replication slots are taken. */
    static SlotCopy of(DatabaseAddress address, String slot, Pipeline pipeline) throws SQLException {
        Connection session = RecoverySession.open(address, TIMEOUT);
        try {
            session.unwrap(PGConnection.class).setDefaultFetchSize(ROWS_IN_MEMORY);
            Sql.execute(session, PREPARE);
            Sql.execute(session, "SELECT pg_copy_logical_replication_slot(?, ?, true)", slot, nameFor(slot));
            return new SlotCopy(session, slot, pipeline);
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    /** The slot's own name may already have the greatest length. */
    private static String nameFor(String slot) {
        return ReplicationSlot.COPY_PREFIX + Integer.toHexString(slot.hashCode());
    }

    void readToEnd() throws SQLException {
        String publication = TableName.quote(pipeline.publication().orElseThrow());
        // The driver fetches in portions only within a transaction.
        do {
            messages = 0;
            SqlTransactions.run(session, () -> {
                Sql.forEach(
                        session,
                        READ,
                        row -> take(ReplicationMessage.ofDecoded(row.getBytes(1))),
                        nameFor(slot),
                        BATCH,
                        publication);
                flush();
            });
        } while (messages >= BATCH);
    }

    /** What a replay could not restore of all that was read. It looks up every row again, since any may have been deleted. */
    Optional<String> loss() throws SQLException {
        if (otherTable.isPresent()) {
            return Optional.of("it holds changes of " + otherTable.get().unquoted() + ", which cannot be replayed");
        }
        Sql.execute(session, "ANALYZE pg_temp.slot_event");
        for (MappedTable table : tables) {
            StringBuilder absent = new StringBuilder(UNCONFIRMED);
            for (EventTable source : EventTable.all(session, List.of(table))) {
                absent.append(NOT_IN.formatted(
                        source.name(),
                        table.sql(ColumnRole.ID),
                        table.column(ColumnRole.ID).type()));
            }
            long deleted = Sql.number(session, absent.toString(), tables.indexOf(table), slot);
            if (deleted > 0) {
                return Optional.of("it holds the last copy of " + Words.count(deleted, "event") + " deleted from "
                        + table.id().unquoted() + " before delivery");
            }
        }
        return Optional.empty();
    }

    private void take(ReplicationMessage message) throws SQLException {
        messages++;
        switch (message.kind()) {
            case BEGIN -> committed = message.begin().commitStart();
            case RELATION -> relations.put(message.relationId(), message.relation());
            case INSERT, UPDATE_OR_DELETE -> takeChange(message);
            default -> {}
        }
    }

    private void takeChange(ReplicationMessage change) throws SQLException {
        Relation relation = Objects.requireNonNull(relations.get(change.relationId()));
        TableName table = new TableName(relation.schema(), relation.table());
        int target = MappedTable.ids(tables).indexOf(table);
        if (target < 0) {
            if (otherTable.isEmpty() && new OtherChanges(pipeline).captures(table)) {
                otherTable = Optional.of(table);
            }
        } else if (change.kind() == Kind.INSERT) {
            ByteBuffer id = change.insertedRow(relation)
                    .get(tables.get(target).column(ColumnRole.ID).name());
            if (id == null) {
                otherTable = Optional.of(table);
                return;
            }
            batch.add(new Event(target, UTF_8.decode(id).toString(), committed));
            if (batch.size() == BATCH) {
                flush();
            }
        }
    }

    private void flush() throws SQLException {
        Sql.execute(
                session,
                INSERT,
                batch.stream().mapToInt(Event::target).toArray(),
                batch.stream().map(Event::id).toArray(String[]::new),
                batch.stream().mapToLong(Event::committed).toArray());
        batch.clear();
    }

    @Override
    public void close() throws SQLException {
        session.close();
    }
}
