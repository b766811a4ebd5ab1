package io.outboxcdc.cli.report;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.verify.DeliveryState;
import io.outboxcdc.delivery.verify.OrderSource;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.delivery.verify.VerifyResult.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** The verdict of {@code verify} for each kind of finding, and for an incomplete comparison. */
class VerifyResultTest {

    @ParameterizedTest
    @EnumSource
    void eachKindOfFindingHasItsVerdict(Kind kind) {
        Verdict expected = switch (kind) {
            case LOST, DUPLICATED, OUT_OF_ORDER, DEAD_LETTERED -> Verdict.NOT_CLEAN;
            case ON_THE_WAY, NOT_RETAINED -> Verdict.UNDECIDED;
            case UNKNOWN -> Verdict.CLEAN;
        };

        assertThat(result(Map.of(kind, 1L)).verdict(false)).isEqualTo(expected);
    }

    @Test
    void aFaultOutweighsUndecidedRowsAndExpectedDuplicatesAreNotFaults() {
        assertThat(result(Map.of(Kind.LOST, 1L, Kind.ON_THE_WAY, 1L)).verdict(true))
                .isEqualTo(Verdict.NOT_CLEAN);
        assertThat(result(Map.of(Kind.DUPLICATED, 1L)).verdict(true)).isEqualTo(Verdict.CLEAN);
    }

    /** An emptied table or the wrong database must not pass as clean. */
    @Test
    void theResultIsUndecidedWithoutRowsOrWithUncomparedRows() {
        assertThat(result(0, true, Map.of()).verdict(false)).isEqualTo(Verdict.UNDECIDED);
        assertThat(result(1, false, Map.of()).verdict(false)).isEqualTo(Verdict.UNDECIDED);
    }

    @Test
    void anUndecidedReportSaysWhy() {
        assertThat(report(result(0, true, Map.of()))).contains("but there is no row to compare.");
        assertThat(report(result(Map.of(Kind.NOT_RETAINED, 1L))))
                .contains("but rows are older than what the topics hold, or could not be looked up");
        assertThat(report(result(1, false, Map.of(Kind.ON_THE_WAY, 1L))))
                .contains("but rows may still be on the way, and the check is incomplete");
    }

    @Test
    void theReportNeverAdvisesWaitingForAMissingSlot() {
        Tally waiting = new Tally(1, Map.of(Kind.ON_THE_WAY, 1L), 0, 0, 0, 0, 0);

        assertThat(report(new VerifyResult(
                        List.of("public.outbox"),
                        waiting,
                        0,
                        0,
                        Set.of(),
                        DeliveryState.MISSING,
                        new OrderSource.None(),
                        true,
                        List.of(),
                        0,
                        false,
                        true)))
                .contains("need a replay")
                .doesNotContain("may still be on the way");
    }

    @Test
    void onlyAComparisonOfEveryRowPrintsACountOfUnknownEvents() {
        assertThat(report(result(1, true, Map.of(), true))).containsPattern("unknown +0");
        assertThat(report(result(1, true, Map.of(), false))).containsPattern("unknown +not checked");
    }

    private static String report(VerifyResult result) {
        StringWriter text = new StringWriter();
        new VerifyReport().print(new PrintWriter(text), result, false);
        return text.toString();
    }

    private static VerifyResult result(Map<Kind, Long> found) {
        return result(1, true, found);
    }

    private static VerifyResult result(long rows, boolean complete, Map<Kind, Long> found) {
        return result(rows, complete, found, true);
    }

    private static VerifyResult result(long rows, boolean complete, Map<Kind, Long> found, boolean everyRow) {
        return new VerifyResult(
                List.of("public.outbox"),
                new Tally(rows, found, 0, 0, 0, 0, 0),
                1,
                0,
                Set.of(),
                DeliveryState.CONFIRMED,
                new OrderSource.None(),
                complete,
                List.of(),
                0,
                false,
                everyRow);
    }
}
