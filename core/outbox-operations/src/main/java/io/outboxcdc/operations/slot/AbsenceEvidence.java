package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Route;
import io.outboxcdc.operations.delivery.TopicCleanup;
import io.outboxcdc.operations.delivery.TopicCleanup.Compaction;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventTopics;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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
        RecoveryKafka kafka, EventTopics searched, List<MappedTable> tables, List<Route> routes, AuditEvidence audit) {

    /** The arguments are those of {@link RemovedRecords}. */
    RemovedRecords removedRecords(Optional<Instant> offsetTime, boolean contiguous, RemovedRecords.Mode mode)
            throws SQLException, InterruptedException {
        Map<String, TopicCleanup> byTopic = kafka.read(
                searched,
                log -> TopicCleanup.read(
                        log,
                        log.topics().stream()
                                .filter(topic -> searched.contains(topic)
                                        && !searched.deadLetters().contains(topic))
                                .collect(Collectors.toSet()),
                        audit.search(),
                        tables));
        TopicCleanup unreadable =
                new TopicCleanup(Compaction.UNKNOWN, Optional.of(Instant.now().plus(Duration.ofHours(1))));
        Map<String, TopicCleanup> byType = new HashMap<>();
        for (Route route : routes) {
            TopicCleanup cleanup = route.facts().containsKey(Fact.NOT_SEARCHED)
                    ? unreadable
                    : TopicCleanup.of(byTopic, route::expects);
            byType.merge(route.type(), cleanup, TopicCleanup::or);
        }
        Map<Fact, String> facts = audit.about(RemovedRecords.ROW);
        if (audit.vouches()) {
            List<String> retired = routes.stream()
                    .filter(route -> route.hasNoTopicIn(byTopic.keySet()))
                    .map(Route::type)
                    .toList();
            facts.put(Fact.NO_TOPIC, RemovedRecords.ROW.type() + Sql.isAnyOf(retired, "text"));
        }
        return new RemovedRecords(byType, facts, offsetTime, contiguous, mode);
    }

    /** Skips only the rows whose absence an operator has accepted. */
    RemovedRecords acceptedRecords() {
        Map<Fact, String> facts = audit.about(RemovedRecords.ROW);
        facts.keySet().retainAll(Set.of(Fact.ACCEPTED));
        return new RemovedRecords(Map.of(), facts, Optional.empty(), false, RemovedRecords.Mode.MANUAL);
    }
}
