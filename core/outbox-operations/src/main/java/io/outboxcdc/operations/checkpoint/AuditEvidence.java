package io.outboxcdc.operations.checkpoint;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.AuditFindingsTable;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Search;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.table.Transactions;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.common.errors.AuthorizationException;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** What the audit has stored about rows, as SQL conditions. The commands read it, so that they give the audit's answer. */
public final class AuditEvidence {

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

    private final Map<Fact, Function<Row, String>> conditions = new EnumMap<>(Fact.class);
    private Search search = Search.ALL;
    private Optional<String> listedIds = Optional.empty();

    private AuditEvidence() {}

    public static AuditEvidence none() {
        return new AuditEvidence();
    }

    /**
     * Reads the evidence for a command.
     *
     * @param trustsCheckpoints whether a checkpoint may vouch for a record that can no longer be looked up
     */
    public static AuditEvidence read(
            Connection connection, OutboxTables outbox, List<String> slots, TopicLog log, boolean trustsCheckpoints)
            throws SQLException, InterruptedException {
        List<MappedTable> tables = outbox.selectedIfAny(connection);
        List<String> pipelines =
                slots.stream().map(slot -> Shard.of(slot).base()).distinct().toList();
        Optional<TableId> home = pipelines.size() == 1 && MappedTable.showTransactions(connection, tables)
                ? AuditReading.home(connection, MappedTable.ids(tables), pipelines.get(0))
                : Optional.empty();
        AuditEvidence evidence = new AuditEvidence();
        if (home.isEmpty()) {
            return evidence;
        }
        AuditFindingsTable findings = AuditFindingsTable.of(connection, home.get(), pipelines.get(0));
        evidence.addFindings(connection, findings);
        // Without the configuration, nothing tells which rows a lost topic held.
        if (outbox.connector().isPresent()) {
            Pipeline pipeline = outbox.pipeline();
            try {
                LogLoss loss = LogLoss.find(connection, home.get(), pipelines.get(0), log, EventTopics.of(pipeline));
                evidence.addCheckpoints(connection, pipeline, tables, findings, loss);
            } catch (AuthorizationException e) {
                // The monitor may read topics that this user does not need.
                return evidence;
            }
            if (!trustsCheckpoints) {
                evidence.conditions.remove(Fact.VERIFIED);
            }
            // An unaudited row may still be undelivered, which no change of routing explains.
            Function<Row, String> verified = evidence.conditions.getOrDefault(Fact.VERIFIED, row -> "false");
            evidence.conditions.computeIfPresent(
                    Fact.REROUTED, (fact, rerouted) -> row -> rerouted.apply(row) + " AND " + verified.apply(row));
        }
        return evidence;
    }

    /** Reads the evidence for the audit itself. */
    public static AuditEvidence ofAudit(
            Connection connection,
            Pipeline pipeline,
            List<MappedTable> tables,
            AuditFindingsTable findings,
            LogLoss loss)
            throws SQLException {
        AuditEvidence evidence = new AuditEvidence();
        evidence.addFindings(connection, findings);
        evidence.addCheckpoints(connection, pipeline, tables, findings, loss);
        return evidence;
    }

    /** The condition for each fact that can hold. */
    public Map<Fact, String> about(Row row) {
        Map<Fact, String> sql = new EnumMap<>(Fact.class);
        conditions.forEach((fact, condition) -> sql.put(fact, condition.apply(row)));
        return sql;
    }

    /** Whether checkpoints vouch for any rows. */
    public boolean vouches() {
        return conditions.containsKey(Fact.VERIFIED);
    }

    /** A search of whole topics, which knows where the records after the last checkpoint begin. */
    public Search search() {
        return search;
    }

    /** A query for the ids that are missing, unverified or accepted, whatever the checkpoints say about their transactions. */
    public Optional<String> listedIds() {
        return listedIds;
    }

    private void addFindings(Connection connection, AuditFindingsTable findings) throws SQLException {
        for (Map.Entry<Fact, String> fact : FINDINGS.entrySet()) {
            if (findings.has(connection, fact.getValue())) {
                conditions.put(fact.getKey(), row -> findings.lists(row.id(), fact.getValue()));
                listedIds = Optional.of(findings.ids("state IN ('missing', 'unverified', 'accepted')"));
            }
        }
    }

    private void addCheckpoints(
            Connection connection,
            Pipeline pipeline,
            List<MappedTable> tables,
            AuditFindingsTable findings,
            LogLoss loss)
            throws SQLException {
        Checkpoints compared = Checkpoints.ofAnyRouting(connection, tables, findings.pipeline());
        if (!loss.isEmpty()) {
            conditions.put(Fact.LOST_BY_KAFKA, lostRows(connection, pipeline, tables, findings, loss));
            if (loss.lost().names().stream()
                    .anyMatch(topic -> Destination.matches(pipeline.deadLetterTopics(), topic))) {
                // Any row may have been verified by a dead letter.
                conditions.put(Fact.LETTERS_LOST, row -> Transactions.since(row.xact(), loss.since()));
            }
        }
        if (!compared.isEmpty()) {
            search = compared.search();
            conditions.put(
                    Fact.VERIFIED,
                    row -> VerifiedHistory.covers(compared, row.xact(), row.time()) + " AND NOT "
                            + findings.lists(row.id(), "state = 'held'"));
        }
        RoutingHistory routing = RoutingHistory.read(connection, findings, Checkpoints.routing(pipeline, tables));
        conditions.put(Fact.REROUTED, row -> routing.precedes(row.xact()));
        // A repair reinserts its row to have it delivered under the current routing.
        String repairs = CheckpointQuery.repairs(connection, tables);
        conditions.put(
                Fact.REWRITTEN,
                row -> routing.isSpannedBy(row.xact(), row.time(), MappedTable.clockMargin(tables)) + " AND ("
                        + row.xact() + " IN (" + repairs + ")) IS NOT TRUE");
        if (!compared.isEmpty()) {
            // A finding says nothing about a replay that the audit has not compared yet.
            Function<Row, String> notReplayed = row ->
                    " AND (%s AND %s IN (%s)) IS NOT TRUE".formatted(compared.precede(row.xact()), row.xact(), repairs);
            for (Fact fact : List.of(Fact.ACCEPTED, Fact.FOUND_UNVERIFIED)) {
                conditions.computeIfPresent(fact, (same, listed) -> row -> listed.apply(row) + notReplayed.apply(row));
            }
        }
    }

    /** The rows that were verified in the lost part of their own topic. Released events count from their release. */
    private static Function<Row, String> lostRows(
            Connection connection,
            Pipeline pipeline,
            List<MappedTable> tables,
            AuditFindingsTable findings,
            LogLoss loss)
            throws SQLException {
        Set<String> topics = loss.lost().names();
        Function<Row, String> affected = row -> "NOT %s AND (%s OR %s)"
                .formatted(
                        Transactions.since(row.xact(), loss.until()),
                        Transactions.since(row.xact(), loss.since()),
                        findings.lists(row.id(), "state = 'held' AND released_xid >= " + loss.since()));
        List<String> types = new ArrayList<>();
        for (MappedTable table : tables) {
            Sql.texts(connection, table.types(affected.apply(Row.of(table)))).stream()
                    .filter(type -> pipeline.chain()
                            .events(table.router(), type)
                            .filter(route ->
                                    topics.stream().anyMatch(each -> Destination.matches(route.topics(), each)))
                            .isPresent())
                    .forEach(types::add);
        }
        return row -> row.type() + Sql.isAnyOf(types, "text") + " AND " + affected.apply(row);
    }
}
