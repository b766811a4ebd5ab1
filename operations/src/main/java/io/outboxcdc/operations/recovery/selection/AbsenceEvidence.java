package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.FactColumn;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the topics' cleanup and the audit say about the surveyed rows that Kafka lacks.
 *
 * @param searched the topics that were read
 */
record AbsenceEvidence(
        SelectionScope scope,
        RecoveryKafka kafka,
        EventTopics searched,
        List<Route> routes,
        AuditEvidence audit,
        Optional<PassedRange> passed) {
    /** Removes the surveyed rows whose delivered records have expired, and returns their number. */
    long removeExpired() throws SQLException, InterruptedException {
        List<Route> readable = routes.stream()
                .filter(route -> !route.facts().containsKey(Fact.NOT_SEARCHED))
                .toList();
        return passed.isEmpty()
                ? 0
                : new ExpiredRows(scope, passed.get()).remove(CleanupTable.of(readable, readCleanup()), audit);
    }

    RemovedRecords under(AbsencePolicy policy) throws SQLException, InterruptedException {
        if (policy.mode() == AbsencePolicy.Mode.REPLAY_ALL) {
            return RemovedRecords.NONE;
        }
        Map<Fact, String> facts = audit.about(RemovedRecords.ROW);
        if (policy.mode() == AbsencePolicy.Mode.REPLAY_REMOVED) {
            facts.keySet().retainAll(Set.of(Fact.ACCEPTED));
            return new RemovedRecords(CleanupTable.EMPTY, facts, policy, Optional.empty());
        }
        Map<String, TopicCleanup> byTopic = readCleanup();
        if (audit.vouches()) {
            List<String> retired = routes.stream()
                    .filter(route -> route.hasNoTopicIn(byTopic.keySet()))
                    .map(Route::type)
                    .toList();
            facts.put(Fact.NO_TOPIC, RemovedRecords.ROW.type() + Sql.isAnyOf(retired, "text"));
        }
        return new RemovedRecords(CleanupTable.of(routes, byTopic), facts, policy, passed);
    }

    private Map<String, TopicCleanup> readCleanup() throws SQLException, InterruptedException {
        return kafka.read(
                searched,
                log -> TopicCleanup.read(
                        log,
                        log.topics().stream()
                                .filter(topic -> searched.contains(topic)
                                        && !searched.deadLetters().contains(topic))
                                .collect(Collectors.toSet()),
                        audit.search(),
                        scope.tables()));
    }

    /**
     * Takes the rows that the connector has passed, and whose records have expired, out of the survey. On a pipeline that is older than
     * its topics' retention, those can be most rows, and reading their order would take most of the time.
     */
    record ExpiredRows(SelectionScope scope, PassedRange passed) {
        private static final AuditEvidence.Row ROW =
                new AuditEvidence.Row("event.id", "event.aggregate_type", "event.xact", "event.written");

        /**
         * Kafka expires a partition from its start, so a record cannot have expired while an earlier one of its aggregate remains. A
         * dead letter does not count if a redrive has replaced its row.
         */
        private static final String EXPIRED = """
                WITH retained AS MATERIALIZED (
                    SELECT aggregate_type, aggregate_id, max(age(xact)) AS age, min(written) AS written FROM pg_temp.surveyed
                    WHERE id IN (SELECT id FROM pg_temp.evidence WHERE kind = 'RECORD') GROUP BY 1, 2)
                DELETE FROM pg_temp.surveyed AS event USING pg_temp.cleanup
                WHERE own AND cleanup.aggregate_type = event.aggregate_type
                  AND coalesce(least(event.written, committed), '-infinity') <= expired_until AND (%s) IS TRUE
                  AND NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = event.id AND (kind = 'RECORD' OR letter_xact = xact::text OR NOT xact::text %s))
                  AND NOT EXISTS (SELECT FROM pg_temp.pending_id WHERE id = event.id)
                  AND NOT EXISTS (SELECT FROM pg_temp.reused_id WHERE id = event.id)
                  AND NOT EXISTS (SELECT FROM pg_temp.hold_copy WHERE id = event.id)
                  AND NOT EXISTS (SELECT FROM retained WHERE (aggregate_type, aggregate_id) = (event.aggregate_type, event.aggregate_id)
                                  AND age > age(xact) AND (written > event.written) IS NOT TRUE)""";

        /** Returns their number. The audit's findings take precedence, as the delivery rule says. */
        long remove(CleanupTable cleanup, AuditEvidence audit) throws SQLException {
            if (cleanup.isEmpty() || MappedTable.idsMayClash(scope.tables())) {
                return 0;
            }
            Connection connection = scope.connection();
            cleanup.load(connection);
            HeldRows.of(scope);
            Map<Fact, String> facts = audit.about(ROW);
            facts.remove(Fact.VERIFIED);
            facts.put(Fact.PASSED, passed.contains(ROW.xact(), ROW.time()));
            String delivered = new FactColumn(facts).hasOutcome(Outcome.DELIVERED);
            String repairs = Sql.isAnyOf(Checkpoints.repairs(connection, scope.tables()), "text");
            // The planner takes the rule for a rare condition, and would then rescan the evidence for each row.
            Sql.execute(connection, "SET enable_nestloop = off");
            long rows = Sql.execute(connection, EXPIRED.formatted(delivered, repairs));
            Sql.execute(connection, "RESET enable_nestloop; ANALYZE pg_temp.surveyed");
            return rows;
        }
    }
}
