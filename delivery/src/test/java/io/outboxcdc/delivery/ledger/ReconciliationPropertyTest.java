package io.outboxcdc.delivery.ledger;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.NaiveJudge.Row;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.Tuple.Tuple2;
import net.jqwik.api.constraints.IntRange;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** The verdict matches a naive implementation, regardless of the available memory and the order of reading. */
class ReconciliationPropertyTest {

    private static final Path FOLDER = Path.of(System.getProperty("java.io.tmpdir"));

    /** Few ids, aggregates and lanes, so that they meet. */
    private static final List<UUID> IDS =
            IntStream.range(0, 12).mapToObj(i -> new UUID(i - 6, -i)).toList();

    @Property
    void findingsMatchTheNaiveImplementation(
            @ForAll("rows") List<Row> rows,
            @ForAll("records") List<Sighting> records,
            @ForAll("settlements") Settlement settlement,
            @ForAll @IntRange(min = 1, max = 40) int inMemory) {
        Map<Kind, Map<UUID, Long>> found = new LinkedHashMap<>();
        Tally tally;
        try (Reconciliation reconciliation = new Reconciliation(FOLDER, inMemory)) {
            rows.forEach(row -> note(row, reconciliation));
            records.forEach(reconciliation::seen);
            tally = reconciliation.judge(
                    settlement,
                    (finding, label, createdAt) -> found.computeIfAbsent(finding.kind(), kind -> new LinkedHashMap<>())
                            .merge(finding.id(), finding.times(), Long::sum));
        }

        assertThat(found).isEqualTo(NaiveJudge.findings(rows, records, settlement));
        Map<Kind, Long> sums = new EnumMap<>(Kind.class);
        found.forEach((kind, ids) ->
                sums.put(kind, ids.values().stream().mapToLong(Long::longValue).sum()));
        assertThat(tally.found()).isEqualTo(sums);
        assertThat(tally.committed())
                .isEqualTo(rows.stream().filter(Row::selected).count());
        assertThat(tally.spreadAggregates()).isEqualTo(NaiveJudge.spreadAggregates(rows, records));
        assertThat(Map.of(true, tally.tied(), false, tally.ordered()))
                .isEqualTo(NaiveJudge.byWhetherTied(rows, records));
    }

    @Property
    void evaluatingInPartsEqualsEvaluatingTheWhole(
            @ForAll("rows") List<Row> rows,
            @ForAll("records") List<Sighting> records,
            @ForAll @IntRange(min = 1, max = 40) int inMemory) {
        try (Reconciliation whole = new Reconciliation(FOLDER, inMemory);
                Reconciliation parts = new Reconciliation(FOLDER, inMemory)) {
            for (Row row : rows) {
                note(row, whole);
                note(row, parts);
            }
            records.forEach(whole::seen);
            records.subList(0, records.size() / 2).forEach(parts::seen);
            parts.judge(Settlement.FINAL, (finding, label, createdAt) -> {});
            records.subList(records.size() / 2, records.size()).forEach(parts::seen);

            assertThat(parts.judge(Settlement.FINAL, (finding, label, createdAt) -> {}))
                    .isEqualTo(whole.judge(Settlement.FINAL, (finding, label, createdAt) -> {}));
        }
    }

    @Property
    void twoWindowsTogetherFindWhatTheWholeDoes(
            @ForAll("rows") List<Row> rows,
            @ForAll("records") List<Sighting> records,
            @ForAll @IntRange(max = 10) int edge) {
        Map<UUID, Row> unique = new LinkedHashMap<>();
        rows.forEach(row -> unique.put(row.id(), row));
        Function<LongPredicate, Set<Tuple2<Kind, UUID>>> within = window -> findings(
                unique.values().stream()
                        .map(row -> new Row(
                                row.id(),
                                row.aggregate(),
                                row.createdAt(),
                                row.sequence(),
                                window.test(row.createdAt())))
                        .toList(),
                records);

        Set<Tuple2<Kind, UUID>> together = new HashSet<>(within.apply(time -> time < edge));
        together.addAll(within.apply(time -> time >= edge));

        assertThat(together).isEqualTo(within.apply(time -> true));
    }

    @Property
    void theLiveLedgerGivesTheSameVerdict(@ForAll("rows") List<Row> rows, @ForAll("records") List<Sighting> records) {
        Map<UUID, Row> unique = new LinkedHashMap<>();
        rows.stream().filter(row -> row.sequence() != null).forEach(row -> unique.put(row.id(), row));
        List<Sighting> inOneLane = IntStream.range(0, records.size())
                .mapToObj(i -> new Sighting(
                        records.get(i).id(), new Position(0, i), records.get(i).deadLetter(), false))
                .toList();
        Ledger ledger = new Ledger();
        unique.values()
                .forEach(row -> ledger.committed(
                        row.id(), row.aggregate(), row.sequence().major()));
        for (Sighting record : inOneLane) {
            if (record.deadLetter()) {
                ledger.seenAsDeadLetter(record.id());
            } else {
                ledger.seen(record.id());
            }
        }

        Tally tally;
        try (Reconciliation reconciliation = new Reconciliation(FOLDER, 5)) {
            unique.values()
                    .forEach(row -> reconciliation.committed(
                            row.id(),
                            row.aggregate(),
                            0,
                            true,
                            Sequence.of(row.sequence().major()),
                            RowLabels.NONE));
            inOneLane.forEach(reconciliation::seen);
            tally = reconciliation.judge(Settlement.FINAL, (finding, label, createdAt) -> {});
        }
        assertThat(ledger.verdict())
                .isEqualTo(new Verdict(
                        tally.committed(),
                        tally.count(Kind.LOST),
                        tally.count(Kind.DUPLICATED) + tally.sentAgain(),
                        tally.count(Kind.OUT_OF_ORDER),
                        tally.count(Kind.DEAD_LETTERED),
                        0));
        assertThat(ledger.outstanding()).isEqualTo(tally.count(Kind.LOST));
    }

    @Provide
    Arbitrary<List<Row>> rows() {
        Arbitrary<Aggregate> aggregates =
                Arbitraries.of(new Aggregate("a", "b1"), new Aggregate("ab", "1"), new Aggregate("order", "1"));
        Arbitrary<Sequence> sequences = Combinators.combine(
                        Arbitraries.longs().between(-2, 6), Arbitraries.longs().between(0, 1))
                .as(Sequence::new)
                .injectNull(0.1);
        return Arbitraries.of(Arbitraries.just(true), Arbitraries.of(true, false))
                .flatMap(selected -> Combinators.combine(
                                Arbitraries.of(IDS),
                                aggregates,
                                Arbitraries.longs().between(0, 9),
                                sequences,
                                selected)
                        .as(Row::new)
                        .list()
                        .ofMaxSize(25));
    }

    @Provide
    Arbitrary<List<Sighting>> records() {
        Arbitrary<Boolean> rarely = Arbitraries.frequency(Tuple.of(5, false), Tuple.of(1, true));
        return Combinators.combine(Arbitraries.of(IDS), Arbitraries.integers().between(0, 2), rarely, rarely)
                .as((id, lane, deadLetter, later) -> new Sighting(id, new Position(lane, 0), deadLetter, later))
                .list()
                .ofMaxSize(35)
                .map(ReconciliationPropertyTest::withOffsets)
                .flatMap(list -> Arbitraries.shuffle(list));
    }

    @Provide
    Arbitrary<Settlement> settlements() {
        Arbitrary<Long> bounds =
                Arbitraries.oneOf(Arbitraries.longs().between(0, 9), Arbitraries.of(Long.MIN_VALUE, Long.MAX_VALUE));
        return Combinators.combine(bounds, Arbitraries.of(true, false)).as(Settlement::new);
    }

    private static void note(Row row, Reconciliation reconciliation) {
        if (row.selected()) {
            reconciliation.committed(
                    row.id(), row.aggregate(), row.createdAt(), row.retained(), row.sequence(), RowLabels.NONE);
        } else {
            reconciliation.neighbour(row.id(), row.aggregate(), row.retained(), row.sequence(), RowLabels.NONE);
        }
    }

    private static Set<Tuple2<Kind, UUID>> findings(List<Row> rows, List<Sighting> records) {
        Set<Tuple2<Kind, UUID>> found = new HashSet<>();
        try (Reconciliation reconciliation = new Reconciliation(FOLDER, 7)) {
            rows.forEach(row -> note(row, reconciliation));
            records.forEach(reconciliation::seen);
            reconciliation.judge(
                    Settlement.FINAL, (finding, label, createdAt) -> found.add(Tuple.of(finding.kind(), finding.id())));
        }
        return found;
    }

    /** No two records lie at one offset, and dead letters lie in lanes of their own. */
    private static List<Sighting> withOffsets(List<Sighting> records) {
        return IntStream.range(0, records.size())
                .mapToObj(i -> {
                    Sighting record = records.get(i);
                    int lane = record.deadLetter() ? 9 : record.position().lane();
                    return new Sighting(record.id(), new Position(lane, i), record.deadLetter(), record.later());
                })
                .toList();
    }
}
