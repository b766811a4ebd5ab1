package io.outboxcdc.evidence.rest;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** A run resumes from the record that the last one saved. */
class PlanTest {

    private static final Suite SUITE = new Suite(Path.of("module"), "", "full", List.of(), Map.of());
    private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");
    private static final TestClass FIRST = selected("a.FirstIT");
    private static final TestClass SECOND = selected("a.SecondIT");
    private static final TestClass THIRD = selected("a.ThirdIT");

    private Path file;

    @BeforeEach
    void chooseFile(@TempDir Path folder) {
        file = folder.resolve("record.tsv");
    }

    @Test
    void aClassThatNeverRanComesFirstAndTheNewestPassLast() throws IOException {
        save(FIRST, Result.PASSED, "c2", NOON.plusSeconds(60));
        save(SECOND, Result.PASSED, "c1", NOON);

        assertThat(Plan.oldestFirst(List.of(FIRST, SECOND, THIRD), new ResultFile(file)))
                .containsExactly(THIRD, SECOND, FIRST);
    }

    @Test
    void aFailedClassKeepsItsLastPassAndRunsOnlyByName() throws IOException {
        save(FIRST, Result.PASSED, "c1", NOON);
        save(FIRST, Result.FAILED, "c2", NOON.plusSeconds(60));

        assertThat(new ResultFile(file).of(FIRST).passedAt()).isEqualTo("c1");
        assertThat(Plan.oldestFirst(List.of(FIRST, SECOND), new ResultFile(file)))
                .containsExactly(SECOND);
        assertThat(Plan.named(List.of(FIRST, SECOND), List.of("FirstIT"))).containsExactly(FIRST);
    }

    @Test
    void aMistypedNameIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Plan.named(List.of(FIRST), List.of("FristIT")))
                .withMessageContaining("FristIT");
    }

    @Test
    void aClassStartsOnlyIfItsLastDurationFits() throws IOException {
        save(FIRST, Result.PASSED, "c1", NOON);
        Result last = new ResultFile(file).of(FIRST);

        assertThat(Plan.fits(last, NOON, NOON.plusSeconds(90))).isTrue();
        assertThat(Plan.fits(last, NOON, NOON.plusSeconds(89))).isFalse();
        assertThat(Plan.fits(Result.withoutRun(Result.PENDING), NOON, NOON.plusSeconds(90)))
                .isFalse();
    }

    @Test
    void onlyAClassWithoutAStackStartsBesideTwoStacks() {
        TestClass sql = selected("a.it.sql.FourthIT");

        assertThat(Plan.next(List.of(sql, SECOND), List.of(FIRST))).contains(SECOND);
        assertThat(Plan.next(List.of(THIRD), List.of(FIRST, SECOND))).isEmpty();
        assertThat(Plan.next(List.of(THIRD, sql), List.of(FIRST, SECOND))).contains(sql);
        assertThat(Plan.next(List.of(selected("a.it.sql.FifthIT")), List.of(FIRST, SECOND, sql)))
                .isEmpty();
    }

    @Test
    void aClassOfTheStarterNeedsAStackOnlyIfItIsAnExample() {
        assertThat(selected("a.boot.ListenerIT").needsStack()).isFalse();
        assertThat(selected("a.boot.example.OrdersIT").needsStack()).isTrue();
    }

    @Test
    void aClassThatRunsAloneWaitsForTheOthersAndTheyWaitForIt() {
        TestClass alone = new TestClass(SUITE, "a.ComposeIT", true, Set.of("docker"));

        assertThat(Plan.next(List.of(alone, SECOND), List.of(FIRST))).isEmpty();
        assertThat(Plan.next(List.of(alone, SECOND), List.of())).contains(alone);
        assertThat(Plan.next(List.of(SECOND), List.of(alone))).isEmpty();
    }

    @Test
    void theRecordFollowsDeletedClassesAndThoseThatLeaveCi() throws IOException {
        save(FIRST, Result.PASSED, "c1", NOON);
        new ResultFile(file).align(List.of(FIRST, new TestClass(SUITE, SECOND.className(), false, Set.of("ci"))));
        assertThat(new ResultFile(file).of(SECOND).state()).isEqualTo(Result.CI);

        new ResultFile(file).align(List.of(SECOND));

        assertThat(Files.readAllLines(file)).hasSize(3).endsWith("a.SecondIT\tpending\t-\t-\t-\t0", "# rows\t1");
    }

    private void save(TestClass test, String state, String commit, Instant at) throws IOException {
        ResultFile results = new ResultFile(file);
        results.put(test, results.of(test).after(state, "1.0.0", commit, at, Duration.ofSeconds(90)));
    }

    private static TestClass selected(String name) {
        return new TestClass(SUITE, name, true, Set.of("full"));
    }
}
