package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Set;

/** Attributes parked inbox messages to a pipeline. */
final class ParkedCount {

    private ParkedCount() {}

    /**
     * Counts parked messages, except in {@code foreignSchemas}: an inbox in the schema of another pipeline's outbox belongs to
     * another service.
     */
    static Reading<Long> of(ParkedMessages messages, Set<String> foreignSchemas) {
        long total = messages.counts().stream()
                .filter(count -> !foreignSchemas.contains(count.inbox().schema()))
                .mapToLong(ParkedMessages.Count::messages)
                .sum();
        List<TableName> unreadable = messages.unreadable().stream()
                .filter(table -> !foreignSchemas.contains(table.schema()))
                .toList();
        return total > 0 || unreadable.isEmpty()
                ? Reading.known(total)
                : Reading.unknown("cannot read " + unreadable + ". " + ParkedMessages.UNREADABLE_FIX);
    }
}
