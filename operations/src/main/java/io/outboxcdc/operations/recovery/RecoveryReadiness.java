package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditReading;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what would stop or impair an unattended recovery, while the slot is still intact. It reads no outbox row, and changes nothing. */
public record RecoveryReadiness(Connection connection, Pipeline pipeline) {

    static final String NEEDS_OPERATOR = "RECOVERY_NEEDS_OPERATOR";
    private static final String WOULD_REFUSE = "a lost slot would not be recovered unattended, because ";

    public List<Problem> findings() throws SQLException {
        OutboxTables outbox = OutboxTables.of(Optional.of(pipeline));
        if (pipeline.routers().isEmpty() || outbox.routed(connection).isEmpty()) {
            return List.of();
        }
        if (pipeline.slot().isEmpty() || pipeline.publication().isEmpty()) {
            return List.of(finding(
                    NEEDS_OPERATOR,
                    WOULD_REFUSE + "it cannot tell the slot or the publication",
                    "Use pgoutput, and set slot.name and publication.name without a config provider."));
        }
        List<MappedTable> tables = outbox.selected(connection);
        List<Problem> findings = refusals(outbox.slot(), tables);
        Optional<String> obstacle = new ListSupport(connection, outbox).obstacleForAnyLogin();
        if (obstacle.isPresent()) {
            findings.add(finding(
                    "RECOVERY_REINSERTS",
                    "a recovery would reinsert the rows, and refuse a backlog that exceeds max_slot_wal_keep_size, because "
                            + obstacle.get(),
                    "See docs/how-to/recover-and-fail-over.md#when-rows-are-reinserted."));
        }
        for (MappedTable table : tables) {
            new RecoveryLogins(connection, table.id()).finding().ifPresent(findings::add);
        }
        findings.addAll(new ReplayOrder(connection, outbox).findings(false));
        return findings;
    }

    private List<Problem> refusals(String slot, List<MappedTable> tables) throws SQLException {
        List<Problem> findings = new ArrayList<>();
        for (String loss : new RecoveryRisks(connection, pipeline).possibleLosses(slot, tables, true)) {
            findings.add(
                    finding(
                            NEEDS_OPERATOR,
                            WOULD_REFUSE + loss,
                            "Remove the cause, or plan to recover manually with --accept-loss. See docs/how-to/recover-and-fail-over.md#recover-unattended."));
        }
        if (RecoveryPreflight.choseSnapshots(pipeline)) {
            findings.add(finding(
                    NEEDS_OPERATOR,
                    WOULD_REFUSE + "the connector would take a snapshot afterwards",
                    "Set snapshot.mode=no_data."));
        }
        if (!pipeline.usesOutboxConnector()
                && AuditReading.read(connection, MappedTable.ids(tables), slot)
                        .progress()
                        .isEmpty()) {
            findings.add(finding(
                    NEEDS_OPERATOR,
                    "if rows outlive their records in Kafka, " + WOULD_REFUSE
                            + "Debezium's connector class leaves no proof of their delivery",
                    "Use OutboxConnector, or enable the audit."));
        }
        return findings;
    }

    /** A warning under a WAL limit, where any long outage loses the slot, and otherwise a note. */
    private Problem finding(String code, String problem, String fix) throws SQLException {
        boolean limited = Sql.isTrue(connection, "current_setting('max_slot_wal_keep_size') <> '-1'");
        return new Problem(
                code,
                limited ? Problem.Level.WARNING : Problem.Level.INFO,
                "slot " + pipeline.slot().orElse(""),
                problem,
                fix);
    }
}
