package io.outboxcdc.operations.recovery.selection;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * An outbox that has been compared with Kafka. Its methods need auto-commit mode. Not thread-safe.
 *
 * @param topics the event topics that were read
 * @param deletedFromList how many events of an earlier, unfinished list have neither a row nor a record
 */
public record Compared(RowSearch search, List<String> topics, long deletedFromList) {

    /** Reads what the connector has delivered since. Returns false if the comparison must be repeated, because Kafka lost records. */
    public boolean readNewRecords() throws SQLException, InterruptedException {
        return search.readNewRecords();
    }

    /** Reads what Kafka has removed from the topics, if the policy depends on that. */
    public MissingEvents missingEvents(AbsencePolicy policy) throws SQLException, InterruptedException {
        return new MissingEvents(
                search.scope(), Optional.of(search), search.absenceEvidence().under(policy));
    }
}
