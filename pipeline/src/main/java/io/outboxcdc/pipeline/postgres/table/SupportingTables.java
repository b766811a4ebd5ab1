package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.DELETION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_COPY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.LARGE_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.LETTER_SCAN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.PRESENCE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RETENTION_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SCHEMA_VERSION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/**
 * Finds the supporting tables that were dropped, typically by a tool that makes a database match its models. Such a tool leaves the
 * functions, which tell what was installed. It reads only the catalog, and so needs no privileges.
 */
public final class SupportingTables {

    public static final String CODE = "SUPPORTING_TABLES_MISSING";

    /** A table that a script has created, and that no longer exists. */
    public record Missing(String script, TableName table) {}

    /** A script creates these tables, and this function. The function is named by its suffix. */
    private record Script(String name, String function, List<SupportingTable> tables) {}

    private static final Script VERSIONS = new Script("15_event_rules.sql", "record_script", List.of(SCHEMA_VERSION));

    private static final List<Script> SCRIPTS = List.of(
            VERSIONS,
            new Script("20_outbox.sql", "lock", List.of(SLOT, SLOT_LOG)),
            new Script("24_deletions.sql", "deleted_events", List.of(DELETION)),
            new Script(
                    "25_upkeep.sql", "delete_old", List.of(UPKEEP, RETENTION_MARK, KEPT_ROW, LARGE_ROW, LETTER_SCAN)),
            new Script("25_upkeep.sql", "keep_only_copy", List.of(KEPT_COPY)),
            new Script("25_upkeep.sql", "lacks_audit", List.of(PRESENCE)),
            new Script("26_partitions.sql", "drop_partitions", List.of(PARTITION)),
            new Script("57_audit.sql", "replay_count", List.of(AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT)));

    private static final String FUNCTIONS = """
            SELECT suffix FROM unnest(?::text[]) AS suffix WHERE EXISTS (
                SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = ? AND proname = (?::text || '_' || suffix)::name)""";

    /** The scripts cannot derive this setting, because an outbox can also have partitions of the user's own. */
    private static final String PARTITION_BY = """
            SELECT CASE WHEN relname ~ '_[0-9]{8}$' THEN ' --set partition_by=day' ELSE ' --set partition_by=hour' END
            FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
            WHERE inhparent = ?::regclass AND relname ~ '_[0-9]{8}(_[0-9]{2}){0,1}$' ORDER BY relname DESC LIMIT 1""";

    private SupportingTables() {}

    public static List<Missing> missing(Connection connection, TableName outbox) throws SQLException {
        return missing(OutboxStore.open(connection, outbox), outbox);
    }

    private static List<Missing> missing(OutboxStore store, TableName outbox) throws SQLException {
        Connection connection = store.connection();
        String[] markers = SCRIPTS.stream().map(Script::function).toArray(String[]::new);

        List<String> functions =
                Sql.texts(connection, FUNCTIONS, markers, store.home().schema(), outbox.table());
        // Releases that recorded no version had fewer tables.
        if (!functions.contains(VERSIONS.function())) {
            return List.of();
        }
        List<Missing> missing = new ArrayList<>();
        for (Script script : SCRIPTS) {
            for (SupportingTable kind : script.tables()) {
                if (functions.contains(script.function()) && !store.table(kind).exists()) {
                    missing.add(new Missing(script.name(), outbox.related(connection, kind)));
                }
            }
        }
        return List.copyOf(missing);
    }

    static Optional<Problem> check(OutboxStore store, TableName outbox) throws SQLException {
        List<String> names = missing(store, outbox).stream()
                .map(each -> each.table().table())
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        String settings = names.contains(UPKEEP.nameBeside(outbox))
                ? String.join("", Sql.texts(store.connection(), PARTITION_BY, outbox.sql()))
                : "";
        return Optional.of(
                Problem.error(
                        CODE,
                        "table " + outbox.unquoted(),
                        "supporting tables of " + outbox.unquoted()
                                + " were dropped, so the safeguards that use them are off: " + String.join(", ", names),
                        "Run outboxctl schema apply" + CommandHints.option("--table", outbox.toString()) + settings
                                + " to recreate them, then outboxctl verify, and set any retention of your own again."
                                + " Exclude their schema from tools that drop unknown tables; see docs/how-to/maintain.md#tables."));
    }
}
