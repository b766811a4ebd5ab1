package io.outboxcdc.operations.redrive;

import io.outboxcdc.operations.redrive.RedrivePlan.Fact;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class RedrivePlanTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # facts,                             no option,     --rebuild,         --out-of-order
            '',                                  REDRIVE,       REDRIVE,           REDRIVE
            IN_TOPIC,                            DELIVERED,     DELIVERED,         DELIVERED
            IN_TOPIC SEVERAL_ROWS OVERTAKEN,     DELIVERED,     DELIVERED,         DELIVERED
            IN_TOPIC ROW_DELETED,                DELIVERED,     DELIVERED,         DELIVERED
            IN_TOPIC SHARED,                     SHARED_OUTBOX, SHARED_OUTBOX,     SHARED_OUTBOX
            SEVERAL_ROWS UNROUTABLE,             ROW_AMBIGUOUS, ROW_AMBIGUOUS,     ROW_AMBIGUOUS
            UNROUTABLE ROW_DELETED,              STILL_INVALID, STILL_INVALID,     STILL_INVALID
            ROW_DELETED,                         ROW_MISSING,   REDRIVE,           ROW_MISSING
            ROW_DELETED PARTIAL_LETTER,          ROW_MISSING,   LETTER_INCOMPLETE, ROW_MISSING
            ROW_DELETED OVERTAKEN,               ROW_MISSING,   OUT_OF_ORDER,      ROW_MISSING
            PARTIAL_LETTER,                      REDRIVE,       REDRIVE,           REDRIVE
            OVERTAKEN,                           OUT_OF_ORDER,  OUT_OF_ORDER,      REDRIVE
            OVERTAKEN AFTER_UNRESOLVED,          OUT_OF_ORDER,  OUT_OF_ORDER,      REDRIVE
            AFTER_UNRESOLVED,                    HELD_BACK,     HELD_BACK,         REDRIVE
            INSERT_FAILED,                       ROW_REJECTED,  ROW_REJECTED,      ROW_REJECTED
            """)
    void theFactsAndOptionsDecideEachEvent(
            String names, RedriveOutcome plain, RedriveOutcome rebuilding, RedriveOutcome unordered) {
        Set<Fact> facts = Stream.of(names.split(" "))
                .filter(name -> !name.isEmpty())
                .map(Fact::valueOf)
                .collect(Collectors.toSet());
        Corrections none = new Corrections(Map.of(), List.of());

        assertThat(RedrivePlan.outcome(facts, new RedriveOptions(none, false, false)))
                .isEqualTo(plain);
        assertThat(RedrivePlan.outcome(facts, new RedriveOptions(none, true, false)))
                .isEqualTo(rebuilding);
        assertThat(RedrivePlan.outcome(facts, new RedriveOptions(none, false, true)))
                .isEqualTo(unordered);
    }

    @ParameterizedTest
    @CsvSource({"REDRIVE, 7, 0", "DELIVERED, 0, 0", "HELD_BACK, 0, 1", "ROW_REJECTED, 0, 1"})
    void aDeliveredEventIsNeitherRedrivenNorBlocked(RedriveOutcome outcome, long redriven, int blocked) {
        RedrivePlan plan = new RedrivePlan(List.of(new RedrivePlan.Group(outcome, 7, List.of())));

        assertThat(plan.count(RedriveOutcome.REDRIVE)).isEqualTo(redriven);
        assertThat(plan.blocked()).hasSize(blocked);
    }
}
