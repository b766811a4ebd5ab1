package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.smt.config.Check;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowsBeforeSlot;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.apache.kafka.connect.errors.ConnectException;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Keeps a task from starting at a slot that would skip events. Without an offset or a registry, only the table tells a first start from
 * the loss of a slot. No option lets the task create such a slot, because it would also excuse a later loss.
 *
 * @param captured the tables whose changes the connector will receive
 * @param snapshot whether Debezium will read their rows
 */
record EarlierRows(StreamSettings settings, List<TableId> captured, boolean snapshot) {

    /** A table without the payload column is no outbox: a predicate keeps it from the router, or it takes Debezium's signals. */
    private static final String TABLE = """
            SELECT format('%I.%I', nspname, c.relname),
                has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT') AND NOT row_security_active(c.oid),
                sum(pg_relation_size(part)) > 0, sum(pg_stat_get_tuples_deleted(part)) > 0,
                bool_or(pg_relation_size(part) > 0 AND pg_stat_get_tuples_inserted(part) = 0
                    AND NOT EXISTS (SELECT FROM pg_locks WHERE relation = part AND mode = 'RowExclusiveLock')), c.oid
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,
                LATERAL (SELECT c.oid UNION SELECT relid::oid FROM pg_partition_tree(c.oid)) AS parts (part)
            WHERE nspname = ? AND c.relname = ? AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND lower(attname) = lower(?))
            GROUP BY 1, 2, c.oid""";

    private static final String ROW_FILTER = """
            SELECT FROM pg_publication_tables t
            WHERE pubname = ? AND format('%I.%I', schemaname, tablename) = ? AND to_jsonb(t) ->> 'rowfilter' IS NOT NULL""";

    private static final String UNDEFINED_OBJECT = "42704";

    /** @param uncounted whether it has pages that neither its statistics nor an open transaction explain, as after a crash */
    private record Outbox(
            String name,
            boolean readable,
            boolean hasPages,
            boolean hadDeletes,
            boolean uncounted,
            long oid,
            boolean publishesRows) {}

    /** Throws if a slot that begins at the session's snapshot would skip events. */
    void requireNone(Session session) throws SQLException {
        for (Outbox outbox : outboxes(session)) {
            requireNone(session, outbox, outbox.hadDeletes || outbox.uncounted);
        }
    }

    /** Throws if the table has rows from before an existing slot, unless the operator states that they were delivered. */
    void requireNoneBeforeSlot() throws SQLException {
        try (Session session = Session.plain(settings)) {
            String position = RowsBeforeSlot.position(session.jdbc(), settings.slot());
            // An installed outbox answers for its own rows, also if this is a second connector or may not read its
            // registry.
            boolean installed = OutboxStore.search(session.jdbc(), SupportingTable.SLOT).stream()
                    .anyMatch(slots -> slots.ownedLikeOutbox() && settings.includesOutboxOf(slots));
            if (settings.statesDeliveryBefore(position) || (installed && !settings.namesOutbox())) {
                return;
            }
            for (Outbox outbox : outboxes(session)) {
                if (outbox.hasPages && precedesSlot(session, outbox)) {
                    throw new ConnectException(TaskCode.OFFSET_GAP.message(
                            ("Slot %s is newer than rows of %s, and the connector has no offset. To publish them in order, run: %s."
                                            + " If they were delivered, set %s=%s.")
                                    .formatted(
                                            settings.slot(),
                                            outbox.name,
                                            StartCheck.recovery(settings),
                                            RecoveryOption.ROWS_DELIVERED,
                                            position)));
                }
            }
        } catch (SQLException e) {
            // The stream fails for the missing publication too, and its error has the remedy.
            if (!UNDEFINED_OBJECT.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    private boolean precedesSlot(Session session, Outbox outbox) throws SQLException {
        RowsBeforeSlot rows = new RowsBeforeSlot(session.jdbc(), outbox.name, settings.slot());
        // A filter keeps later rows out of the slot too, so its contents prove nothing.
        if (session.exists(ROW_FILTER, settings.publication(), outbox.name)) {
            return outbox.readable && rows.existBeforeHorizon();
        }
        return outbox.readable
                ? rows.exist(settings.publication())
                : rows.outnumberInserts(outbox.oid, settings.publication());
    }

    /** Throws if a snapshot that the user has not asked for would publish rows, which it reads in any order. */
    void requireChosenSnapshot(Session session) throws SQLException {
        if (settings.namesSnapshotMode()) {
            return;
        }
        for (Outbox outbox : outboxes(session)) {
            if (outbox.publishesRows && outbox.readable && session.exists("SELECT FROM " + outbox.name + " OFFSET 1")) {
                throw new ConnectException(TaskCode.SNAPSHOT_UNORDERED.message(
                        ("By default, Debezium would publish the rows of %s in a snapshot, which has no order. Set snapshot.mode=no_data"
                                        + " to read only the slot. If the slot is missing or lacks undelivered rows, first run: %s."
                                        + " To accept any order instead, set snapshot.mode=initial.")
                                .formatted(outbox.name, StartCheck.recovery(settings))));
            }
        }
    }

    /** Repeats that check when the snapshot has found a row, because writers continued between the first check and the snapshot. */
    void requireChosenSnapshot() throws SQLException {
        try (Session session = Session.plain(settings)) {
            requireChosenSnapshot(session);
        }
    }

    private List<Outbox> outboxes(Session session) throws SQLException {
        List<Outbox> outboxes = new ArrayList<>();
        for (Configuration router : settings.eventRouters()) {
            String payload =
                    router.getString(RouterOption.PAYLOAD.key, "payload").strip();
            boolean publishesRows = snapshot
                    && !router.getString(RouterOption.SNAPSHOT_EVENTS.key, "")
                            .strip()
                            .equalsIgnoreCase("drop");
            for (TableId table : routedBy(router)) {
                outboxes.addAll(session.list(
                        TABLE,
                        row -> new Outbox(
                                row.getString(1),
                                row.getBoolean(2),
                                row.getBoolean(3),
                                row.getBoolean(4),
                                row.getBoolean(5),
                                row.getLong(6),
                                publishesRows),
                        table.schema(),
                        table.table(),
                        payload));
            }
        }
        return outboxes;
    }

    /** Repeats the check as of the new slot's start, because its creation waits for open transactions while writers continue. */
    void requireNoneBefore(Optional<String> exportedSnapshot) throws SQLException {
        try (Session session = Session.plain(settings)) {
            if (exportedSnapshot.isPresent()) {
                session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
                session.execute("SET TRANSACTION SNAPSHOT '" + exportedSnapshot.get() + "'");
            }
            // Rows from after the slot's start add pages before the statistics count them.
            for (Outbox outbox : outboxes(session)) {
                requireNone(session, outbox, outbox.hadDeletes);
            }
        }
    }

    private void requireNone(Session session, Outbox outbox, boolean hadRows) throws SQLException {
        boolean hasRows = outbox.readable ? session.exists("SELECT FROM " + outbox.name) : outbox.hasPages;
        if (hasRows && !outbox.publishesRows) {
            throw refusal(
                    "the rows of " + outbox.name,
                    "To publish them in order, run: " + StartCheck.recovery(settings)
                            + ". With snapshot.mode=initial and the router's snapshot.events=route, they are published in any order.");
        }
        // An empty table proves nothing if its writer deletes each row, and a snapshot cannot publish such events.
        if (!hasRows && hadRows) {
            throw refusal(
                    "the events whose rows were deleted from " + outbox.name,
                    "To publish them, insert them again and run: " + StartCheck.recovery(settings) + ".");
        }
    }

    private ConnectException refusal(String skipped, String publish) {
        return new ConnectException(TaskCode.SLOT_MISSING.message(
                ("Slot %s does not exist, and a new one would skip %s. %s If they were delivered, create the slot after its"
                                + " publication, and set %s to the result: SELECT lsn FROM pg_create_logical_replication_slot('%1$s', '%s')")
                        .formatted(
                                settings.slot(), skipped, publish, RecoveryOption.ROWS_DELIVERED, settings.plugin())));
    }

    private List<TableId> routedBy(Configuration router) {
        List<Pattern> patterns = Check.expressions(router.getString(RouterOption.TABLES.key, "")).stream()
                .filter(text -> !text.isBlank())
                .map(text -> Pattern.compile(text, Pattern.CASE_INSENSITIVE))
                .toList();
        return captured.stream()
                .filter(table -> patterns.isEmpty()
                        || patterns.stream()
                                .anyMatch(pattern ->
                                        pattern.matcher(table.toString()).matches()))
                .toList();
    }
}
