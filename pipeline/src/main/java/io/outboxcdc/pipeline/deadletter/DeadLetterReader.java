package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/** Reads the dead letters of a pipeline together with their state. Changes nothing. Not thread-safe. */
public final class DeadLetterReader {

    private static final String UNRESOLVED = "unresolved";
    private static final int MAX_OTHER_TABLES = 10;
    private static final int OFFSETS_PER_READ = 200;
    private static final int MAX_READS_PER_PAGE = 25;

    /** A letter, and what the journal of its outbox says about it. */
    public record Entry(DeadLetter letter, TableName outbox, String topicId, String state) {
        public boolean unresolved() {
            return state.equals(UNRESOLVED);
        }
    }

    /**
     * The part of a partition that is newer than the journals, as a cache key. Redriving or discarding a dead letter in it
     * changes {@code starts}.
     */
    private record Tail(String topicId, int partition, Map<TableName, Long> starts) {}

    private record Counted(long end, Map<String, Long> reasons) {}

    private final TopicScanner kafka;
    private final Set<String> otherTables = new TreeSet<>();
    private Map<Tail, Counted> counted = Map.of();

    public DeadLetterReader(TopicScanner kafka) {
        this.kafka = kafka;
    }

    /** Counts unresolved letters by reason. Reads only records that are newer than both the journals and the previous call. */
    public Map<String, Long> unresolved(Connection connection, List<TableName> outboxes, Collection<String> topics)
            throws SQLException {
        // A partition that has never had a record has no entry in a journal either.
        List<Range> ranges =
                kafka.ranges(topics).stream().filter(range -> range.end() > 0).toList();
        Map<TableName, DeadLetterJournal> journals = ranges.isEmpty() ? Map.of() : journals(connection, outboxes);
        Map<String, Long> total = new TreeMap<>();
        Map<Tail, Counted> current = new HashMap<>();
        for (Range range : ranges) {
            Map<TableName, Long> starts = new HashMap<>();
            for (Map.Entry<TableName, DeadLetterJournal> journal : journals.entrySet()) {
                long end = journal.getValue().end(range);
                starts.put(journal.getKey(), end);
                journal.getValue()
                        .unresolvedBefore(range, end)
                        .forEach(count -> total.merge(count.getKey(), count.getValue(), Long::sum));
            }
            Tail tail = new Tail(range.topicId(), range.partition().partition(), starts);
            Counted now = count(range, tail, journals);
            current.put(tail, now);
            now.reasons().forEach((reason, count) -> total.merge(reason, count, Long::sum));
        }
        counted = current;
        return total;
    }

    /** Streams the unresolved letters, or all, in the order of each partition. */
    public void scan(
            Connection connection,
            List<TableName> outboxes,
            Collection<String> topics,
            boolean includeResolved,
            TopicScanner.Batches<Entry> batches)
            throws SQLException {
        Map<TableName, DeadLetterJournal> journals = journals(connection, outboxes);
        for (Range range : kafka.ranges(topics)) {
            long start = includeResolved ? 0 : range.end();
            for (DeadLetterJournal journal : journals.values()) {
                start = Math.min(start, journal.firstUnresolved(range));
            }
            read(
                    range.from(start),
                    journals,
                    batch -> batches.accept(batch.stream()
                            .filter(entry -> includeResolved || entry.unresolved())
                            .toList()));
        }
    }

    /**
     * Reads the next unresolved letters, without reading the whole topic. It stops at {@code limit} letters, or after a bounded
     * number of resolved ones.
     *
     * @param start empty text, or the result of the previous call
     * @return where the next page starts; empty after the last
     */
    public Optional<String> page(
            Connection connection,
            List<TableName> outboxes,
            Collection<String> topics,
            String start,
            int limit,
            Consumer<Entry> letters)
            throws SQLException {
        Map<TableName, DeadLetterJournal> journals = journals(connection, outboxes);
        String[] position = (start.matches(".+@\\d{1,18}") ? start : "@0").split("@(?=\\d+$)", 2);
        List<Range> ranges = kafka.ranges(topics).stream()
                .filter(range -> range.partition().toString().compareTo(position[0]) >= 0)
                .sorted(Comparator.comparing(range -> range.partition().toString()))
                .toList();
        List<Long> offsets = new ArrayList<>();
        int reads = 0;
        for (Range range : ranges) {
            long next = range.end();
            for (DeadLetterJournal journal : journals.values()) {
                next = Math.min(next, journal.firstUnresolved(range));
            }
            next = Math.max(next, range.partition().toString().equals(position[0]) ? Long.parseLong(position[1]) : 0);
            while (next < range.end()) {
                if (offsets.size() == limit || reads++ == MAX_READS_PER_PAGE) {
                    return Optional.of(range.partition() + "@" + next);
                }
                long end = Math.min(range.end(), next + OFFSETS_PER_READ);
                read(
                        new Range(range.topicId(), range.partition(), next, end),
                        journals,
                        batch -> batch.stream()
                                .filter(entry -> entry.unresolved() && offsets.size() < limit)
                                .forEach(entry -> {
                                    offsets.add(entry.letter().record().offset());
                                    letters.accept(entry);
                                }));
                next = offsets.size() == limit ? offsets.get(limit - 1) + 1 : end;
            }
        }
        return Optional.empty();
    }

    /** The first few tables whose letters were skipped, because they are not among the outboxes. */
    public List<String> otherTables() {
        return List.copyOf(otherTables);
    }

    private void skip(String table) {
        if (otherTables.size() < MAX_OTHER_TABLES) {
            otherTables.add(table);
        }
    }

    private Counted count(Range range, Tail tail, Map<TableName, DeadLetterJournal> journals) throws SQLException {
        Counted before = counted.getOrDefault(
                tail, new Counted(tail.starts().values().stream().reduce(range.end(), Math::min), Map.of()));
        Map<String, Long> reasons = new HashMap<>(before.reasons());
        read(
                range.from(before.end()),
                journals,
                batch -> batch.stream()
                        .filter(entry -> entry.unresolved()
                                && entry.letter().record().offset()
                                        >= tail.starts().getOrDefault(entry.outbox(), 0L))
                        .forEach(entry -> reasons.merge(entry.letter().reason(), 1L, Long::sum)));
        return new Counted(Math.max(before.end(), range.end()), reasons);
    }

    private void read(Range range, Map<TableName, DeadLetterJournal> journals, TopicScanner.Batches<Entry> batches)
            throws SQLException {
        if (range.start() >= range.end() || journals.isEmpty()) {
            return;
        }
        Connection connection = journals.values().iterator().next().connection();
        LetterOwners owners = LetterOwners.read(connection, List.copyOf(journals.keySet()));
        ForeignLetters foreign = new ForeignLetters(connection, owners.outboxes());
        kafka.read(range, records -> {
            Map<TableName, List<DeadLetter>> letters = new LinkedHashMap<>();
            foreign.without(records.stream().map(DeadLetter::new).toList(), this::skip)
                    .forEach(letter -> owners.of(letter)
                            .ifPresentOrElse(
                                    outbox -> letters.computeIfAbsent(outbox, first -> new ArrayList<>())
                                            .add(letter),
                                    () -> letter.table().ifPresent(this::skip)));
            for (Map.Entry<TableName, List<DeadLetter>> group : letters.entrySet()) {
                Map<UUID, String> states =
                        Objects.requireNonNull(journals.get(group.getKey())).resolutions(group.getValue());
                batches.accept(group.getValue().stream()
                        .map(letter -> new Entry(
                                letter,
                                group.getKey(),
                                range.topicId(),
                                states.isEmpty() ? UNRESOLVED : states.getOrDefault(letter.fingerprint(), UNRESOLVED)))
                        .toList());
            }
        });
    }

    private static Map<TableName, DeadLetterJournal> journals(Connection connection, List<TableName> outboxes)
            throws SQLException {
        Map<TableName, DeadLetterJournal> journals = new LinkedHashMap<>();
        for (TableName outbox : outboxes) {
            journals.put(outbox, DeadLetterJournal.of(connection, outbox));
        }
        return journals;
    }
}
