package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.postgres.Sql;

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
}
