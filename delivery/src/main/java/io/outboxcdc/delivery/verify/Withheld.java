package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.LongStream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.DEAD_LETTER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;

/** What the database says about events that are absent on purpose: holds, discards and redrives. Not thread-safe. */
final class Withheld {

    private final Connection connection;
    private final long beforeXid;
    private final List<DeadLetterJournal> journals = new ArrayList<>();
    /** The held ids as sorted digests, because there can be millions. */
    private final long[] held;

    private final Set<UUID> discardedLetters = new HashSet<>();
    private final Map<String, Instant> discardedEvents = new HashMap<>();
    /** For each event with dead letters, whether all of them were redriven. */
    private final Map<UUID, Boolean> redriven = new HashMap<>();

    private final List<TableName> outboxes;

    /** The ids with an unresolved dead letter, like {@link #held}. */
    private long @Nullable [] rejected;

    private boolean discardsRead;

    /** Only redrives before {@code beforeXid} count. The rows of later ones were not compared. */
    Withheld(Connection connection, List<MappedTable> tables, VerifyOptions options, long beforeXid)
            throws SQLException {
        this.connection = connection;
        this.beforeXid = beforeXid;
        this.outboxes = tables.stream().map(MappedTable::id).distinct().toList();
        HoldTables holds =
                HoldTables.of(connection, outboxes, options.tables().pipeline().requiresHolds());
        held = digests(
                holds.isEmpty()
                        ? List.of()
                        : List.of("SELECT event_id FROM " + holds.waiting(options.slots())
                                + " AS waiting WHERE reason IS NULL"));
        for (TableName outbox : outboxes) {
            if (OutboxStore.probe(connection, outbox, DEAD_LETTER).isReadable()) {
                journals.add(new DeadLetterJournal(connection, outbox.related(connection, DEAD_LETTER), true));
            }
        }
    }

    boolean isHeld(String id) {
        return held.length > 0 && Arrays.binarySearch(held, digest(id)) >= 0;
    }

    /** Whether the database knows of an unresolved dead letter of this event. */
    boolean hadLetter(String id) {
        if (rejected == null) {
            rejected = readRejected();
        }
        return Arrays.binarySearch(rejected, digest(id)) >= 0;
    }

    /** The facts about a row without a record. A row that was created after its event's discard is a new attempt. */
    Set<Fact> facts(String id, Optional<Instant> created) {
        readDiscards();
        Instant discard = discardedEvents.get(id);
        if (isHeld(id)) {
            return Set.of(Fact.HELD);
        }
        return discard != null && created.filter(discard::isBefore).isEmpty() ? Set.of(Fact.DISCARDED) : Set.of();
    }

    boolean isDiscarded(ConsumerRecord<?, ?> letter) {
        readDiscards();
        return discardedLetters.contains(new DeadLetter(letter).fingerprint());
    }

    /** Notes which of these dead letters were redriven. {@code key} gives the ledger's key for a letter's event. */
    void read(List<? extends ConsumerRecord<?, ?>> letters, Function<String, UUID> key) throws SQLException {
        List<DeadLetter> read = letters.stream().map(DeadLetter::new).toList();
        Set<UUID> found = new HashSet<>();
        for (DeadLetterJournal journal : read.isEmpty() ? List.<DeadLetterJournal>of() : journals) {
            found.addAll(Sql.list(
                    connection,
                    "SELECT letter_fingerprint FROM " + journal.table().sql()
                            + " WHERE letter_fingerprint = ANY (?) AND state = 'redriven' AND event_id <> '' AND NOT "
                            + Transactions.since("xmin", beforeXid),
                    row -> row.getObject(1, UUID.class),
                    connection.createArrayOf(
                            "uuid", read.stream().map(DeadLetter::fingerprint).toArray())));
        }
        read.forEach(letter ->
                redriven.merge(key.apply(letter.id()), found.contains(letter.fingerprint()), Boolean::logicalAnd));
    }

    /** Whether all dead letters of an event were redriven. Only a new record then proves its delivery. */
    boolean wasRedriven(UUID key) {
        return redriven.getOrDefault(key, false);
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

    private long[] readRejected() {
        List<String> queries = new ArrayList<>();
        journals.forEach(journal ->
                queries.add("SELECT event_id FROM " + journal.table().sql() + " WHERE state = 'unresolved'"));
        try {
            for (TableName outbox : outboxes) {
                StoredTable kept = OutboxStore.probe(connection, outbox, KEPT_ROW);
                if (kept.isReadable()) {
                    queries.add("SELECT event_id FROM " + kept.sql());
                }
            }
            return digests(queries);
        } catch (SQLException e) {
            throw new CannotVerifyException(
                    "Cannot read which events were dead-lettered: " + SqlErrors.firstLine(e), e);
        }
    }

    /** The sorted digests of the queries' event ids. */
    private long[] digests(List<String> queries) throws SQLException {
        LongStream.Builder found = LongStream.builder();

        for (String query : queries) {
            Sql.stream(connection, query, row -> found.add(digest(row.getString("event_id"))));
        }

        return found.build().sorted().toArray();
    }

    private static long digest(String id) {
        UUID digest = UUID.nameUUIDFromBytes(
                EventId.parse(id).map(UUID::toString).orElse(id).getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
