package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.SupportingTables;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SCHEMA_VERSION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/** Reads the installed version and settings. Releases before 0.4.0 recorded neither, and are recognized by their objects. */
public record SchemaReader(Connection connection) {

    static final String ROLES_SCRIPT = "10_roles.sql";
    private static final String TABLE_SCRIPT = "20_outbox.sql";
    static final String SLOT_SCRIPT = "40_slot.sql";
    static final String INBOX_SCRIPT = "70_inbox.sql";
    private static final String RULES_SCRIPT = "15_event_rules.sql";
    private static final String AUDIT_SCRIPT = "57_audit.sql";

    /** Stands in for a dropped slot registry: the outbox's publications that have a slot of the same name. */
    private static final String SLOTS_BY_PUBLICATION = """
            (SELECT slot_name, pubname AS publication_name, now() AS registered_at
             FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid JOIN pg_replication_slots ON slot_name = pubname
             WHERE prrelid = t.oid AND database = current_database()) AS registry""";

    /** Reads an outbox's installed version, without locking the outbox. */
    public Installation outbox(TableName table) throws SQLException {
        Optional<String> adopt =
                source(new TableName(OutboxStore.locate(connection, table).schema(), table.table() + "_adopt"));
        // Trust the version records only if this marker is present. Reapplying an earlier release's scripts leaves the
        // records, but removes the marker.
        if (adopt.orElse("").contains("Versioned installation")
                && (OutboxStore.probe(connection, table, SCHEMA_VERSION).has("given")
                        || scriptsOfDroppedTables(table).contains(RULES_SCRIPT))) {
            return recorded(table);
        }
        if (OutboxStore.probe(connection, table, SLOT).has("delivered_lsn") || hasHolds(table)) {
            return unversioned(table, 3);
        }
        return hasRegistry(table)
                ? unversioned(table, adopt.isPresent() ? 2 : 1)
                : new Installation(table, Optional.empty(), List.of());
    }

    /** The inbox of 0.2.0 is identical to that of 0.3.0, and is reported as the latter. */
    public Installation inbox(TableName table) throws SQLException {
        if (!has(table.related("message"), "lane")) {
            return new Installation(table, Optional.empty(), List.of());
        }
        Optional<SchemaVersion> recorded =
                Sql.texts(connection, "SELECT obj_description(to_regclass(?), 'pg_class')", table.sql()).stream()
                        .findFirst()
                        .flatMap(comment -> SchemaVersion.after("Schema version", comment));
        return recorded.isPresent()
                ? new Installation(table, recorded, List.of())
                : unversioned(table, has(table.related("message_parked"), "consumer") ? 3 : 1);
    }

    /** Runs the query of script 15, whose function does not exist before the first upgrade. */
    public Map<String, String> settings(PipelineNames names) throws SQLException {
        Map<String, String> settings = new TreeMap<>();
        boolean lostRegistry = hasLostRegistry(names.outbox());
        if (!hasRegistry(names.outbox()) && !lostRegistry) {
            return settings;
        }
        TableName records = names.outbox().related(connection, SCHEMA_VERSION);
        String recorded = has(records, "given")
                ? "coalesce((SELECT settings FROM " + records.sql() + " ORDER BY applied_at DESC LIMIT 1), '{}')"
                : "'{}'";
        String script = String.join(
                "", SqlScripts.bundled().named(names).only(RULES_SCRIPT).texts().values());
        String query = script.split("\\$settings\\$", -1)[1].replace("$1", recorded);
        // Before an upgrade, the tables are not yet where the script expects them.
        String home = OutboxStore.locate(connection, names.outbox()).schema();
        query = query.replaceAll(
                "\\boutbox_cdc(?=[.]outbox_)|"
                        + Pattern.quote(TableName.quote(Home.own(names.outbox()).schema())),
                TableName.quote(home));
        if (lostRegistry) {
            query = query.replaceFirst("(?<=publication_name FROM ).*(?=, regexp_replace)", SLOTS_BY_PUBLICATION);
        }
        Sql.forEach(
                connection,
                "SELECT * FROM jsonb_each_text((" + query + "))",
                row -> settings.put("outbox." + row.getString(1), row.getString(2)));
        return settings;
    }

    /** The outbox scripts that suit this installation, in order. The relay must not get a slot, which nothing would read. */
    List<String> scripts(TableName table, boolean relay) throws SQLException {
        String numbers = "[1-6].";
        List<String> dropped = scriptsOfDroppedTables(table);
        // The script for holds has no function, so nothing tells whether its tables were among the dropped ones.
        boolean holds = hasHolds(table) || dropped.contains(RULES_SCRIPT);
        boolean audit = hasAudit(table) || dropped.contains(AUDIT_SCRIPT);
        if ((holds || audit) && !hasRegistry(table) && !dropped.contains(TABLE_SCRIPT)) {
            // The user's own outbox table gets only the scripts for holds and the audit.
            numbers = "10|15" + (holds ? "|55" : "") + (audit ? "|57" : "");
        } else if (relay) {
            numbers = OutboxStore.probe(connection, table, UPKEEP).has("only_row") ? "[126].|55" : "1.|20|55|6.";
        }
        return SqlScripts.bundled().texts().keySet().stream()
                .filter(Pattern.compile("^(" + numbers + ")_").asPredicate())
                .toList();
    }

    boolean isPublishedByRelay(TableName table) throws SQLException {
        return has(table, "seq")
                && Sql.isTrue(
                        connection,
                        "SELECT NOT atthasdef FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname = 'published_at'",
                        table.sql());
    }

    /** Whether a cutover has given the new events of a relay's outbox to a publication. */
    boolean isHandedOverByRelay(TableName table) throws SQLException {
        return OutboxStore.probe(connection, table, SHARD).has("batch")
                && !isPublishedByRelay(table)
                && hasPublication(table);
    }

    /** Whether a migration has created an outbox that nothing publishes. One whose pipeline was removed keeps our comment. */
    boolean awaitsAdoption(TableName table) throws SQLException {
        String isNew =
                "coalesce(obj_description(to_regclass(?), 'pg_class'), '') !~ '^Events to be published to Kafka'";
        return has(table, "aggregate_type") && !hasPublication(table) && Sql.isTrue(connection, isNew, table.sql());
    }

    boolean hasPublication(TableName table) throws SQLException {
        return Sql.isTrue(
                connection, "SELECT count(*) > 0 FROM pg_publication_rel WHERE prrelid = to_regclass(?)", table.sql());
    }

    private Installation recorded(TableName table) throws SQLException {
        Map<String, SchemaVersion> versions = new HashMap<>();
        List<String> dropped = scriptsOfDroppedTables(table);
        if (!dropped.contains(RULES_SCRIPT)) {
            Sql.forEach(connection, "SELECT script, version FROM " + SCHEMA_VERSION.sql(connection, table), row -> {
                String script = row.getString(1);
                SchemaVersion.parse(row.getString(2)).ifPresent(version -> versions.put(script, version));
            });
        }
        SchemaVersion newest =
                versions.values().stream().max(Comparator.naturalOrder()).orElse(SchemaVersion.BUNDLED);
        List<String> pending = new ArrayList<>();
        for (String script : scripts(table, isPublishedByRelay(table))) {
            // Script 15 reports the objects that an earlier release's scripts have put beside the outbox again.
            boolean duplicated = script.equals(RULES_SCRIPT)
                    && source(table.related("event_is_legal")).isPresent()
                    && OutboxStore.locate(connection, table).equals(Home.own(table));
            if (duplicated
                    || dropped.contains(script)
                    || (!newest.equals(versions.get(script)) && needsRecord(script, table))) {
                pending.add(script);
            }
        }
        return new Installation(table, Optional.of(newest), pending);
    }

    private boolean needsRecord(String script, TableName table) throws SQLException {
        return switch (script) {
            // These two scripts record no version, because other roles may apply them. Later scripts fail if they were
            // skipped.
            case ROLES_SCRIPT, SLOT_SCRIPT -> false;
            case "30_publication.sql" ->
                hasRegistry(table) && Sql.isTrue(connection, "SELECT count(*) > 0 FROM " + SLOT.sql(connection, table));
            case "60_table_free.sql" -> source(table.related("emit")).isPresent();
            case "65_polling.sql" -> OutboxStore.probe(connection, table, SHARD).exists();
            default -> true;
        };
    }

    private static Installation unversioned(TableName table, int minor) {
        return new Installation(table, Optional.of(new SchemaVersion(0, minor)), List.of());
    }

    boolean hasLostRegistry(TableName table) throws SQLException {
        return !hasRegistry(table) && scriptsOfDroppedTables(table).contains(TABLE_SCRIPT);
    }

    /** The scripts whose tables were dropped. */
    private List<String> scriptsOfDroppedTables(TableName table) throws SQLException {
        return SupportingTables.missing(connection, table).stream()
                .map(SupportingTables.Missing::script)
                .toList();
    }

    private boolean hasRegistry(TableName table) throws SQLException {
        return OutboxStore.probe(connection, table, SLOT).exists();
    }

    private boolean hasAudit(TableName table) throws SQLException {
        return OutboxStore.probe(connection, table, AUDIT_STATE).exists();
    }

    private boolean hasHolds(TableName table) throws SQLException {
        return OutboxStore.probe(connection, table, HELD).exists();
    }

    private boolean has(TableName table, String column) throws SQLException {
        return Sql.hasRows(
                connection,
                "SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE (nspname, relname, attname) = (?, ?, ?)",
                table.schema(),
                table.table(),
                column);
    }

    private Optional<String> source(TableName routine) throws SQLException {
        return Sql.first(
                connection,
                "SELECT prosrc FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = ? AND proname = ?",
                row -> row.getString(1),
                routine.schema(),
                routine.table());
    }
}
