package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.common.errors.AuthorizationException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the audit has stored about rows, as an SQL condition for each {@link Fact} that can hold. The delivery rule uses these facts
 * to explain why a row has no record. They come from the audit's findings, and from its checkpoints, which record what it has
 * compared. A fact without a condition holds for no row. An instance never changes, so any thread may use it.
 *
 * @param search a search of whole topics, which knows where the records after the last checkpoint begin
 * @param listedIds a query for the ids that are missing, unverified or accepted; empty if there is no such finding
 */
public record AuditEvidence(Map<Fact, Function<Row, String>> conditions, Search search, Optional<String> listedIds) {

    /** SQL for a row's id as text, aggregate type, transaction and creation time. */
    public record Row(String id, String type, String xact, String time) {

        public static Row of(MappedTable table) {
            return new Row(
                    table.idText(),
                    table.text(ColumnRole.AGGREGATE_TYPE),
                    "xmin",
                    table.time().orElse("NULL::timestamptz"));
        }
    }

    /** The findings that are a fact about their row. */
    private static final Map<Fact, String> FINDINGS = Map.of(
            Fact.FOUND_MISSING, "state = 'missing'",
            Fact.FOUND_UNVERIFIED, "state = 'unverified'",
            Fact.ACCEPTED, "state = 'accepted'");

    /** Who uses the evidence. */
    public enum Reader {
        AUDIT,
        COMMAND,
        COMMAND_DISTRUSTING_CHECKPOINTS
    }

    public static AuditEvidence none() {
        return new AuditEvidence(Map.of(), Search.ALL, Optional.empty());
    }

    /**
     * Reads the evidence for a command. It omits what it cannot read, and the command then explains fewer absences.
     *
     * @param trustsCheckpoints whether a checkpoint may vouch for a record that can no longer be looked up
     */
    public static AuditEvidence read(
            Connection connection, OutboxTables outbox, List<String> slots, TopicLog log, boolean trustsCheckpoints)
            throws SQLException, InterruptedException {
        List<MappedTable> tables = outbox.selectedIfAny(connection);
        List<String> pipelines =
                slots.stream().map(slot -> Shard.of(slot).base()).distinct().toList();
        // An audit covers one pipeline, and identifies rows by their xmin. Its tables are beside one outbox, its home.
        Optional<TableName> home = pipelines.size() == 1 && MappedTable.showTransactions(connection, tables)
                ? AuditReading.home(connection, MappedTable.ids(tables), pipelines.get(0))
                : Optional.empty();
        if (home.isEmpty()) {
            return none();
        }
        AuditFindingsTable findings = AuditFindingsTable.of(connection, home.get(), pipelines.get(0));
        AuditEvidence ofFindings = ofFindings(connection, findings);
        // Checkpoints count only with a check for lost records. It needs the connector's configuration, and all topics.
        if (outbox.connector().isEmpty()) {
            return ofFindings;
        }
        try {
            Pipeline pipeline = outbox.pipeline();
            LogLoss loss = LogLoss.find(connection, home.get(), pipelines.get(0), log, EventTopics.of(pipeline));
            Reader reader = trustsCheckpoints ? Reader.COMMAND : Reader.COMMAND_DISTRUSTING_CHECKPOINTS;
            return ofFindings.withCheckpoints(connection, pipeline, tables, findings, loss, reader);
        } catch (AuthorizationException e) {
            // The monitor may read topics that this user does not need.
            return ofFindings;
        }
    }

    /** The condition for each fact that can hold, in a new map that the caller may change. */
    public Map<Fact, String> about(Row row) {
        Map<Fact, String> sql = new EnumMap<>(Fact.class);
        conditions.forEach((fact, condition) -> sql.put(fact, condition.apply(row)));
        return sql;
    }

    /** Whether checkpoints vouch for any rows. */
    public boolean vouches() {
        return conditions.containsKey(Fact.VERIFIED);
    }

    /** Reads only the facts from the findings. The audit itself starts here, and adds {@link #withCheckpoints}. */
    public static AuditEvidence ofFindings(Connection connection, AuditFindingsTable findings) throws SQLException {
        Map<Fact, Function<Row, String>> listed = new EnumMap<>(Fact.class);
        for (Map.Entry<Fact, String> fact : FINDINGS.entrySet()) {
            if (findings.has(connection, fact.getValue())) {
                listed.put(fact.getKey(), row -> findings.lists(row.id(), fact.getValue()));
            }
        }
        String ids = findings.ids("state IN ('missing', 'unverified', 'accepted')");
        return new AuditEvidence(listed, Search.ALL, listed.isEmpty() ? Optional.empty() : Optional.of(ids));
    }

    /** These findings, and the facts from the checkpoints. A <em>repair</em> is a redrive or replay that has reinserted a row. */
    public AuditEvidence withCheckpoints(
            Connection connection,
            Pipeline pipeline,
            List<MappedTable> tables,
            AuditFindingsTable findings,
            LogLoss loss,
            Reader reader)
            throws SQLException {
        Checkpoints checkpoints = Checkpoints.ofAnyRouting(connection, tables, findings.pipeline());
        Map<Fact, Function<Row, String>> all = loss.conditions(connection, pipeline, tables, findings);
        RoutingHistory routing = RoutingHistory.read(connection, findings, Checkpoints.routing(pipeline, tables));
        String repairs = CheckpointQuery.repairs(connection, tables);
        Function<Row, String> isRepair = row -> row.xact() + " IN (" + repairs + ")";

        // An accepted or unverified finding says nothing about a repair that the audit has not compared yet.
        Function<Row, String> isNewRepair = and(row -> checkpoints.sinceLast(row.xact()), isRepair);
        conditions.forEach((fact, listed) -> {
            boolean lapses = fact != Fact.FOUND_MISSING && !checkpoints.isEmpty();
            all.put(fact, lapses ? unless(listed, isNewRepair) : listed);
        });

        // VERIFIED: the audit has compared the row, and its event was not held then.
        if (!checkpoints.isEmpty() && reader != Reader.COMMAND_DISTRUSTING_CHECKPOINTS) {
            Function<Row, String> compared = row -> VerifiedHistory.covers(checkpoints, row.xact(), row.time());
            all.put(Fact.VERIFIED, and(compared, row -> "NOT " + findings.lists(row.id(), "state = 'held'")));
        }

        // REROUTED: the row may have been published under an earlier routing. The audit sees only confirmed rows. A
        // command also sees undelivered ones, which no routing explains, so it accepts this only for a VERIFIED row.
        Function<Row, String> rerouted = row -> routing.mayDifferFor(row.xact());
        Function<Row, String> verified = all.getOrDefault(Fact.VERIFIED, row -> "false");
        all.put(Fact.REROUTED, reader == Reader.AUDIT ? rerouted : and(rerouted, verified));

        // REWRITTEN: the row was created under an earlier routing, and written again under this one, as by an UPDATE.
        // A repair does not count, because it reinserts its row to have it delivered under the current routing.
        Duration margin = MappedTable.clockMargin(tables);
        all.put(Fact.REWRITTEN, unless(row -> routing.changedBetween(row.time(), row.xact(), margin), isRepair));

        return new AuditEvidence(all, checkpoints.isEmpty() ? Search.ALL : checkpoints.search(), listedIds);
    }

    private static Function<Row, String> and(Function<Row, String> first, Function<Row, String> second) {
        return row -> "(" + first.apply(row) + ") AND (" + second.apply(row) + ")";
    }

    /** An exception that is NULL does not apply. */
    private static Function<Row, String> unless(Function<Row, String> condition, Function<Row, String> exception) {
        return and(condition, row -> "(" + exception.apply(row) + ") IS NOT TRUE");
    }
}
