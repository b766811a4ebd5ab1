package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.check.finding.Finding;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the supporting tables that were dropped, typically by a tool that makes a database match its models. Such a tool leaves the
 * functions, which tell what was installed. It reads only the catalog, and so needs no privileges.
 */
public final class SupportingTables {

    public static final String CODE = "SUPPORTING_TABLES_MISSING";

    /** A table that a script has created, and that no longer exists. */
    public record Missing(String script, TableName table) {}

    /** A script creates these tables, and this function. The names are suffixes. */
    private record Script(String name, String function, List<String> tables) {}

    private static final Script VERSIONS = new Script("15_event_rules.sql", "record_script", List.of("schema_version"));

    private static final List<Script> SCRIPTS = List.of(
            VERSIONS,
            new Script("20_outbox.sql", "lock", List.of("slot", "slot_log")),
            new Script(
                    "25_upkeep.sql",
                    "delete_old",
                    List.of("upkeep", "retention_mark", "kept_row", "large_row", "letter_scan")),
            new Script("25_upkeep.sql", "keep_only_copy", List.of("kept_copy")),
            new Script("26_partitions.sql", "drop_partitions", List.of("partition")),
            new Script("57_audit.sql", "replay_count", List.of("audit_state", "audit_mark", "audit_event")));

    private static final String FUNCTIONS = """
            SELECT suffix FROM unnest(?::text[]) AS suffix WHERE EXISTS (
                SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = ? AND proname = (?::text || '_' || suffix)::name)""";

    private static final String ABSENT_TABLES = """
            SELECT suffix FROM unnest(?::text[]) AS suffix WHERE NOT EXISTS (
                SELECT FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = (?::text || '_' || suffix)::name)""";

    /** The scripts cannot derive this setting, because an outbox can also have partitions of the user's own. */
    private static final String PARTITION_BY = """
            SELECT CASE WHEN relname ~ '_[0-9]{8}$' THEN ' --set partition_by=day' ELSE ' --set partition_by=hour' END
            FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
            WHERE inhparent = ?::regclass AND relname ~ '_[0-9]{8}(_[0-9]{2}){0,1}$' ORDER BY relname DESC LIMIT 1""";

    private SupportingTables() {}

    public static List<Missing> missing(Connection connection, TableName outbox) throws SQLException {
        String[] markers = SCRIPTS.stream().map(Script::function).toArray(String[]::new);
        List<String> functions = Sql.texts(connection, FUNCTIONS, markers, outbox.schema(), outbox.table());
        // Releases that recorded no version had fewer tables.
        if (!functions.contains(VERSIONS.function())) {
            return List.of();
        }
        String[] tables =
                SCRIPTS.stream().flatMap(script -> script.tables().stream()).toArray(String[]::new);
        List<String> absent = Sql.texts(connection, ABSENT_TABLES, tables, outbox.schema(), outbox.table());
        List<Missing> missing = new ArrayList<>();
        for (Script script : SCRIPTS) {
            for (String suffix : script.tables()) {
                if (functions.contains(script.function()) && absent.contains(suffix)) {
                    missing.add(new Missing(script.name(), Sql.related(outbox, suffix)));
                }
            }
        }
        return missing;
    }

    static Optional<Finding> check(Connection connection, TableName outbox) throws SQLException {
        List<String> names = missing(connection, outbox).stream()
                .map(each -> each.table().table())
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        String settings = names.contains(Sql.related(outbox, "upkeep").table())
                ? String.join("", Sql.texts(connection, PARTITION_BY, outbox.sql()))
                : "";
        return Optional.of(Finding.error(
                CODE,
                "table " + outbox.unquoted(),
                "supporting tables of " + outbox.unquoted() + " were dropped, so the safeguards that use them are off: "
                        + String.join(", ", names),
                "Run outboxctl schema apply" + CommandHints.option("--table", outbox.toString()) + settings
                        + " to recreate them, then outboxctl verify, and set any retention of your own again."
                        + " Exclude them from tools that drop unknown tables; see docs/how-to/maintain.md#tables."));
    }
}
