package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.schema.InstalledNames;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.pipeline.postgres.table.TableFindings;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** The checks of the database that need more than its catalog. The monitor omits them, or runs them at its own pace. */
record DatabaseChecks(Snapshot snapshot, Pipeline pipeline, Connection connection, Findings out) {

    private static final String INSTALL_HOLDS = "outboxctl holds install";
    private static final String EMIT = "pg_logical_emit_message";
    private static final Pattern PREFIX = Pattern.compile("(?i)" + EMIT + "\\s*\\([^,]*,\\s*'([^']*)'");
    private static final List<String> STATEMENTS = List.of("heartbeat.action.query", "database.initial.statements");
    private static final String OTHER_SLOTS = """
            SELECT slot_name FROM pg_replication_slots
            WHERE database = current_database() AND slot_name <> ? AND NOT temporary ORDER BY 1""";
    private static final String IS_ADOPTED =
            "EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE (nspname, relname) = (?, ?) AND relowner <> "
                    + ownerSql("c") + ")";

    static List<Problem> run(Snapshot snapshot) {
        Pipeline pipeline = snapshot.pipeline();
        Findings out = new Findings(new ArrayList<>(), "router");
        whyNoHolds(pipeline).ifPresent(remedy -> failsAtInvalidEvent(pipeline, remedy, out));
        List<Problem> unreadable = snapshot.inDatabase(connection -> {
            new DatabaseChecks(snapshot, pipeline, connection, out).run();
            return List.of();
        });
        out.all().addAll(unreadable);
        return out.all();
    }

    /** Finds a missing or wrong {@code outbox.name}. So much follows from it that the advice of the other checks would mislead. */
    static Optional<Problem> outboxName(Map<String, String> settings, CheckSession session) {
        String option = OutboxName.OPTION;
        if (!Pipeline.of(settings).usesOutboxConnector()) {
            return Optional.empty();
        }
        if (OutboxName.isForgottenIn(settings)) {
            return Optional.of(
                    Problem.error(option, "setting " + option, "the file names no outbox", OutboxName.HOW_TO_SET));
        }
        // With a slot or login of its own, a connector can read an outbox of any name.
        if (OutboxName.in(settings).isEmpty()
                || Stream.of("slot.name", "database.user").anyMatch(settings::containsKey)) {
            return Optional.empty();
        }
        String name = OutboxName.in(settings).get().name();
        String database = settings.get("database.dbname");
        return session.ask(open ->
                        open.getCatalog().equals(database) ? InstalledNames.ofOutboxes(open) : List.<String>of())
                .filter(installed -> !installed.isEmpty() && !installed.contains(name.replace('_', '-')))
                .map(installed -> Problem.error(
                        option,
                        "setting " + option,
                        "database " + database + " has no outbox named " + name,
                        "Set " + option + " to " + String.join(" or ", installed)
                                + ", or install that outbox with outboxctl schema apply --name."));
    }

    private void run() throws SQLException {
        List<TableName> outboxes =
                snapshot.tables().stream().map(CatalogTable::id).toList();
        rowSecurity(outboxes);
        out.all().addAll(SlotHarms.read(connection).findings());
        sharedMessages();
        holds(outboxes);
        tablesWithoutIdentity();
        for (TableName outbox : outboxes) {
            SqlTransactions.begin(connection);
            Sql.execute(connection, "SET LOCAL statement_timeout = '5s'");
            out.all()
                    .addAll(TableFindings.read(
                            connection, outbox, pipeline.slot().orElse("")));
            SqlTransactions.end(connection);
        }
    }

    /** Row-level security does not affect the WAL, so it never blocks a deployment. Without outboxes, checks those of the relay. */
    private void rowSecurity(List<TableName> captured) throws SQLException {
        List<TableName> outboxes = captured.isEmpty()
                ? OutboxStore.search(connection, SHARD).stream()
                        .map(shards -> shards.outbox(TableName::new))
                        .toList()
                : captured;
        for (TableName outbox : outboxes) {
            policies(outbox, "relay|cdc")
                    .filter(RowSecurity::hidesRows)
                    .forEach(found -> warn(found, found.policyFix() + "."));
            // Retention, the monitor and the commands turn row_security off, so any policy fails their queries.
            // On an adopted outbox, policies also apply to the roles that act as its owner.
            boolean adopted = Sql.isTrue(connection, IS_ADOPTED, outbox.schema(), outbox.table());
            policies(outbox, adopted ? "monitor|owner|maintenance|recovery" : "monitor")
                    .forEach(found -> warn(found, "ALTER ROLE " + found.role() + " BYPASSRLS;"));
            if (!adopted) {
                policies(outbox, "owner")
                        .forEach(
                                found -> warn(found, "ALTER TABLE " + found.table() + " NO FORCE ROW LEVEL SECURITY;"));
            }
        }
    }

    private Stream<RowSecurity> policies(TableName outbox, String roles) throws SQLException {
        return RowSecurity.find(connection, outbox, RowSecurity.Tables.FOR_PIPELINE, "(^|_)outbox_(" + roles + ")$")
                .stream();
    }

    private void warn(RowSecurity found, String fix) {
        out.on("table " + found.table()).warn("TABLE_ROW_SECURITY", found.problem(), fix);
    }

    /** No publication limits logical messages, so every slot of the database has them. */
    private void sharedMessages() throws SQLException {
        Set<String> prefixes = messagePrefixes();
        if (prefixes.isEmpty() || pipeline.slot().isEmpty()) {
            return;
        }
        List<String> exposed = new ArrayList<>(
                Sql.texts(connection, OTHER_SLOTS, pipeline.slot().get()));
        for (ConnectorFacts connector : snapshot.connectors()) {
            Pipeline reader = connector.pipeline();
            if (prefixes.stream()
                    .allMatch(prefix -> reader.settings()
                            .excludedBy("message.prefix", prefix)
                            .isPresent())) {
                reader.slot().ifPresent(exposed::remove);
            }
        }
        if (exposed.isEmpty()) {
            return;
        }
        String exclude = "message.prefix.exclude.list=" + String.join(",", prefixes)
                + " on each Debezium connector that reads one of them. A native subscription ignores messages.";
        out.on("slot " + pipeline.slot().get())
                .warn(
                        "MESSAGES_SHARED",
                        "this pipeline's logical messages also reach the slots " + String.join(", ", exposed)
                                + ": a Debezium connector publishes each one, or fails on it",
                        pipeline.usesOutboxConnector() && !pipeline.routesMessages()
                                ? "Remove " + String.join(" and ", STATEMENTS)
                                        + ", which OutboxConnector does not need. Otherwise set " + exclude
                                : "Set " + exclude);
    }

    private Set<String> messagePrefixes() {
        Set<String> prefixes = new TreeSet<>();
        for (String setting : STATEMENTS) {
            String sql = pipeline.settings().text(setting).orElse("");
            if (sql.toLowerCase(Locale.ROOT).contains(EMIT)) {
                Matcher literal = PREFIX.matcher(sql);
                prefixes.add(literal.find() ? literal.group(1) : ".*");
            }
        }
        // The function outbox_emit follows each event with an empty message.
        pipeline.routers()
                .forEach(router ->
                        router.messagePrefix().ifPresent(prefix -> prefixes.addAll(List.of(prefix, "heartbeat"))));
        return prefixes;
    }

    /** Says beforehand that a task would fail at an invalid event because it cannot hold, or would abandon the events that it holds. */
    private void holds(List<TableName> outboxes) throws SQLException {
        if (!pipeline.mayHold() || !holdOptions(pipeline).needsOfDefault().isEmpty()) {
            abandonedHolds(outboxes);
            return;
        }
        for (TableName outbox : outboxes) {
            if (OutboxStore.admitsInserts(
                    connection, outbox, HELD, pipeline.role().orElse(""))) {
                return;
            }
        }
        if (!outboxes.isEmpty()) {
            String install = INSTALL_HOLDS + " --connector-config FILE"
                    + (pipeline.role().isPresent() ? "" : " --login ROLE");
            failsAtInvalidEvent(pipeline, "To hold only its aggregate, run: " + install, out);
        }
    }

    private void abandonedHolds(List<TableName> outboxes) throws SQLException {
        try {
            HeldCount held = HoldTables.of(connection, outboxes, false)
                    .count(connection, pipeline.slot().stream().toList());
            if (held.aggregates() > 0) {
                out.error(
                        TaskCode.HOLDS_REMAIN.name(),
                        held.describe() + ", which these settings would never publish",
                        "Keep OutboxConnector and on.invalid.event=hold until outboxctl holds list shows none.");
            }
        } catch (SQLException e) {
            if (!"42501".equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** What the settings lack for holds, as advice. */
    private static Optional<String> whyNoHolds(Pipeline pipeline) {
        if (pipeline.readsBinlog()) {
            return Optional.of("Holding only its aggregate needs PostgreSQL.");
        }
        if (!pipeline.usesOutboxConnector()) {
            return Optional.of(
                    "To hold only its aggregate, use io.outboxcdc.router.OutboxConnector, and run: " + INSTALL_HOLDS);
        }
        List<String> needs = holdOptions(pipeline).needsOfDefault();
        return needs.isEmpty()
                ? Optional.empty()
                : Optional.of("To hold only its aggregate, the task needs " + String.join("; and ", needs) + ".");
    }

    private static void failsAtInvalidEvent(Pipeline pipeline, String toHold, Findings out) {
        holdOptions(pipeline)
                .unsetOption()
                .ifPresent(option -> out.warn(
                        TaskCode.EVENT_INVALID.name(),
                        "an invalid row will fail the task, which cannot hold its aggregate",
                        "To let later events overtake its dead letter, set " + option
                                + "=dead-letter. To accept the failure, set it to fail. " + toHold));
    }

    private static HoldOptions holdOptions(Pipeline pipeline) {
        return new HoldOptions(pipeline.settings().raw());
    }

    /** Debezium's own publication has every table and operation. The catalog's checks cover only the outboxes among them. */
    private void tablesWithoutIdentity() throws SQLException {
        String publication = pipeline.publication().orElse("");
        List<TableName> tables = new ArrayList<>(new CatalogReader(connection).tablesWithoutIdentity(publication));
        snapshot.tables().forEach(outbox -> outbox.relations().forEach(relation -> tables.remove(relation.id())));
        if (tables.isEmpty()) {
            return;
        }
        List<String> names = tables.stream().map(Findings::sql).toList();
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.Advice(
                "Add primary keys, or publish only inserts if no client needs the rest. Otherwise log whole rows:"));
        names.forEach(name -> steps.add(new Step.Execute("ALTER TABLE " + name + " REPLICA IDENTITY FULL;")));
        String cause = "publication " + publication
                + " makes PostgreSQL reject the updates or deletes of tables without a replica identity: "
                + String.join(", ", names);
        out.all()
                .add(new Problem(
                        "TABLE_WITHOUT_REPLICA_IDENTITY",
                        Problem.Level.WARNING,
                        "publication " + publication,
                        cause,
                        steps));
    }
}
