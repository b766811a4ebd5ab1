package io.outboxcdc.delivery.ledger;

import io.outboxcdc.delivery.ledger.Finding.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules once more, as a person would write them down: every event against every other. */
final class NaiveJudge {

    record Row(UUID id, Aggregate aggregate, long createdAt, Sequence sequence, boolean selected) {

        /** Topics drop what is old. */
        boolean retained() {
            return createdAt > 4;
        }
    }

    /** How often each kind was found for each event. */
    static Map<Kind, Map<UUID, Long>> findings(List<Row> rows, List<Sighting> records, Settlement settlement) {
        Map<Kind, Map<UUID, Long>> found = new LinkedHashMap<>();
        Set<UUID> ids = new HashSet<>();
        rows.forEach(row -> ids.add(row.id()));
        for (UUID id : ids) {
            List<Row> own = rows.stream().filter(row -> row.id().equals(id)).toList();
            if (own.stream().noneMatch(Row::selected)) {
                continue;
            }
            long events = count(records, id, false);
            long deadLetters = count(records, id, true);
            long missing = own.size() - events - deadLetters;
            if (missing > 0) {
                Row oldest = own.stream()
                        .filter(Row::selected)
                        .min(Comparator.comparingLong(Row::createdAt))
                        .orElseThrow();
                put(found, unseen(oldest, settlement), id, missing);
            }
            put(found, Kind.DUPLICATED, id, events - own.size());
            put(found, Kind.DUPLICATED, id, events == 0 ? deadLetters - own.size() : 0);
            put(found, Kind.DEAD_LETTERED, id, deadLetters > 0 && events == 0 ? 1 : 0);
        }
        for (Sighting record : records) {
            if (settlement.everyRow() && !ids.contains(record.id()) && !record.later()) {
                found.computeIfAbsent(Kind.UNKNOWN, kind -> new LinkedHashMap<>())
                        .put(record.id(), 1L);
            }
        }
        order(rows, records, found);
        return found;
    }

    private static void order(List<Row> rows, List<Sighting> records, Map<Kind, Map<UUID, Long>> found) {
        List<Sighting> firsts = firsts(rows, records);
        for (Sighting late : firsts) {
            Row row = rowOf(rows, late);
            if (ahead(rows, firsts, late).anyMatch(sequence -> sequence.compareTo(row.sequence()) > 0)) {
                found.computeIfAbsent(
                                row.retained() ? Kind.OUT_OF_ORDER : Kind.NOT_RETAINED, kind -> new LinkedHashMap<>())
                        .merge(late.id(), 1L, Long::sum);
            }
        }
    }

    /** How many events have the same place as the highest before them, and how many another one. */
    static Map<Boolean, Long> byWhetherTied(List<Row> rows, List<Sighting> records) {
        List<Sighting> firsts = firsts(rows, records);
        return firsts.stream()
                .flatMap(record -> ahead(rows, firsts, record)
                        .max(Comparator.naturalOrder())
                        .map(highest -> highest.equals(rowOf(rows, record).sequence()))
                        .stream())
                .collect(Collectors.partitioningBy(tied -> tied, Collectors.counting()));
    }

    /** The places of the events that this one is judged against; none if it has no place itself. */
    private static Stream<Sequence> ahead(List<Row> rows, List<Sighting> firsts, Sighting record) {
        Row row = rowOf(rows, record);
        return firsts.stream()
                .filter(other -> row.sequence() != null)
                .filter(other -> other.position().lane() == record.position().lane()
                        && other.position().offset() < record.position().offset())
                .map(other -> rowOf(rows, other))
                .filter(other -> other.aggregate().equals(row.aggregate()))
                .filter(other -> other.selected() || row.selected())
                .map(Row::sequence)
                .filter(Objects::nonNull);
    }

    /** How many aggregates have events with a place in several lanes, one of which was asked for. */
    static long spreadAggregates(List<Row> rows, List<Sighting> records) {
        return firsts(rows, records).stream()
                .filter(record -> rowOf(rows, record).sequence() != null)
                .collect(Collectors.groupingBy(record -> rowOf(rows, record).aggregate()))
                .values()
                .stream()
                .filter(own ->
                        own.stream().anyMatch(record -> rowOf(rows, record).selected()))
                .filter(own -> own.stream()
                                .map(record -> record.position().lane())
                                .distinct()
                                .count()
                        > 1)
                .count();
    }

    private static List<Sighting> firsts(List<Row> rows, List<Sighting> records) {
        List<Sighting> firsts = new ArrayList<>();
        records.stream()
                .sorted(Comparator.comparing(Sighting::position))
                .filter(record -> firsts.stream()
                        .noneMatch(first -> first.id().equals(record.id())
                                && first.position().lane() == record.position().lane()))
                .filter(record -> count(records, record.id(), true) == 0)
                .filter(record -> rows.stream()
                                .filter(row -> row.id().equals(record.id()))
                                .count()
                        == 1)
                .forEach(firsts::add);
        return firsts;
    }

    private static Row rowOf(List<Row> rows, Sighting record) {
        return rows.stream()
                .filter(row -> row.id().equals(record.id()))
                .findFirst()
                .orElseThrow();
    }

    private static Kind unseen(Row row, Settlement settlement) {
        if (row.createdAt() > settlement.settledUntilMicros()) {
            return Kind.ON_THE_WAY;
        }
        return row.retained() ? Kind.LOST : Kind.NOT_RETAINED;
    }

    private static long count(List<Sighting> records, UUID id, boolean deadLetter) {
        return records.stream()
                .filter(record -> record.id().equals(id) && record.deadLetter() == deadLetter)
                .count();
    }

    private static void put(Map<Kind, Map<UUID, Long>> found, Kind kind, UUID id, long times) {
        if (times > 0) {
            found.computeIfAbsent(kind, key -> new LinkedHashMap<>()).merge(id, times, Long::sum);
        }
    }

    private NaiveJudge() {}
}
