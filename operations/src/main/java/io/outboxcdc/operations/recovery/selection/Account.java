package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.ReusedIds;

import java.util.Map;

/**
 * Accounts for the compared rows that are not published, and warns about those that are.
 *
 * @param skipped the number of rows for each reason that applies to any
 * @param reused the ids of published events under which Kafka already has another event
 * @param unproven the rows whose only records may be those of earlier rows
 * @param late the published events that a later event of their aggregate has overtaken
 */
public record Account(Map<SkipReason, Long> skipped, ReusedIds reused, long unproven, long late) {
    public static Account empty() {
        return new Account(Map.of(), new ReusedIds(), 0, 0);
    }
}
