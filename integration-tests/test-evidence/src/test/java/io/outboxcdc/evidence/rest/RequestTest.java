package io.outboxcdc.evidence.rest;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class RequestTest {

    @ParameterizedTest
    @CsvSource({
        "TwinIT, true",
        "-Dproperty.seed=7 -Doutbox.faults.seed=7, true",
        "TwinIT -Dtwin.disturbances=RESTART, false",
        "-Drepair.seed=7 -Drepair.sequences=1, false",
        "-Dhold.seeds=1, false"
    })
    void onlyARunOfWholeClassesIsRecorded(String arguments, boolean recorded) {
        assertThat(Request.of(List.of(arguments.split(" "))).isRecorded()).isEqualTo(recorded);
    }
}
