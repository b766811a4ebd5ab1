package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.Transactions;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** What operators have done with dead letters, according to the journals. Not thread-safe. */
final class LetterStates {

    private final Connection connection;
    private final List<DeadLetterJournal> journals = new ArrayList<>();
    private final long beforeXid;
    private final Set<UUID> discardedLetters = new HashSet<>();
    private final Map<String, Instant> discardedEvents = new HashMap<>();
    private boolean discardsRead;

    /** Only redrives before {@code beforeXid} count. The rows of later ones were not compared. */
    LetterStates(Connection connection, List<MappedTable> tables, long beforeXid) throws SQLException {
        this.connection = connection;
        this.beforeXid = beforeXid;
        for (MappedTable table : tables) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, table.id());
            if (journal.exists() && new CatalogReader(connection).isReadable(journal.table())) {
                journals.add(journal);
            }
        }
    }

    boolean isDiscarded(UUID fingerprint) {
        readDiscards();
        return discardedLetters.contains(fingerprint);
    }

    /** Whether a row's event was discarded. A row that was created afterwards is a new attempt. */
    boolean isDiscarded(String id, Optional<Instant> created) {
        readDiscards();
        Instant discard = discardedEvents.get(id);
        return discard != null && created.filter(discard::isBefore).isEmpty();
    }

    /** The fingerprints of the redriven ones among these letters. After a redrive, only a new record proves a delivery. */
    Set<UUID> redriven(List<? extends ConsumerRecord<?, ?>> letters) throws SQLException {
        Set<UUID> redriven = new HashSet<>();
        for (DeadLetterJournal journal : letters.isEmpty() ? List.<DeadLetterJournal>of() : journals) {
            redriven.addAll(Sql.list(
                    connection,
                    "SELECT letter_fingerprint FROM " + journal.table().sql()
                            + " WHERE letter_fingerprint = ANY (?) AND state = 'redriven' AND event_id <> '' AND NOT "
                            + Transactions.since("xmin", beforeXid),
                    row -> row.getObject(1, UUID.class),
                    connection.createArrayOf(
                            "uuid",
                            letters.stream()
                                    .map(letter -> new DeadLetter(letter).fingerprint())
                                    .toArray())));
        }
        return redriven;
    }

    /** Reads the discards when they are first needed, which most rounds of the audit never do. */
    private void readDiscards() {
        if (discardsRead) {
            return;
        }
        discardsRead = true;
        try {
            for (DeadLetterJournal journal : journals) {
                discardedLetters.addAll(journal.discarded());
                Sql.forEach(
                        connection,
                        "SELECT event_id, coalesce(max(resolved_at), now()) FROM "
                                + journal.table().sql() + " WHERE state = 'discarded' GROUP BY 1",
                        row -> discardedEvents.put(
                                row.getString(1),
                                row.getObject(2, OffsetDateTime.class).toInstant()));
            }
        } catch (SQLException e) {
            throw new CannotVerifyException("Cannot read the dead-letter journal: " + SqlErrors.firstLine(e), e);
        }
    }
}
