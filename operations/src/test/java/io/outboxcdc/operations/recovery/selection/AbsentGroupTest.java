package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.operations.recovery.selection.RemovedRecords.AbsentGroup;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class AbsentGroupTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # facts,                      superseded, mode,       reason
            '',                           true,       UNATTENDED,
            VERIFIED,                     false,      MANUAL,
            VERIFIED REMOVED,             false,      MANUAL,     VERIFIED
            VERIFIED NO_TOPIC,            false,      MANUAL,     VERIFIED
            VERIFIED REMOVED PASSED,      false,      MANUAL,     PASSED
            PASSED COMPACTED,             true,       MANUAL,     PASSED
            PASSED LOST_BY_KAFKA,         true,       MANUAL,
            REMOVED,                      false,      MANUAL,     UNCERTAIN
            COMPACTED,                    true,       UNATTENDED, UNCERTAIN
            ACCEPTED LOST_BY_KAFKA,       false,      MANUAL,     ACCEPTED
            FOUND_UNVERIFIED PASSED,      false,      MANUAL,     OPEN_FINDING
            FOUND_UNVERIFIED LOST_BY_KAFKA, false,    MANUAL,     OPEN_FINDING
            FOUND_MISSING PASSED,         true,       MANUAL,
            FOUND_MISSING,                false,      UNATTENDED,
            FOUND_MISSING,                true,       UNATTENDED, OPEN_FINDING
            """)
    void onlyAnExplainedRowMayBeSkipped(
            String names, boolean superseded, AbsencePolicy.Mode mode, @Nullable SkipReason reason) {
        Set<Fact> facts = new Scanner(names).tokens().map(Fact::valueOf).collect(Collectors.toSet());

        assertThat(new AbsentGroup(facts, superseded).skipReason(mode)).isEqualTo(Optional.ofNullable(reason));
    }
}
