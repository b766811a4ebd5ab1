package io.outboxcdc.operations;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

import static java.util.function.Function.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReportedStateTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # connector, task,      read again, may hide a stop
            UNASSIGNED,           , true,  true
            UNASSIGNED, PAUSED,     true,  true
            RESTARTING,           , true,  true
            UNASSIGNED, UNASSIGNED, true,  false
            UNASSIGNED, FAILED,     true,  false
            UNASSIGNED, RUNNING,    false, false
            RUNNING,              , false, false
            STOPPED,              , false, false
            FAILED,               , false, false
            """)
    void onlyATransientStateIsReadAgain(String connector, @Nullable String task, boolean again, boolean mayHideStop) {
        ReportedState first =
                new ReportedState(connector, Stream.ofNullable(task).toList());
        ReportedState second = new ReportedState("PAUSED", List.of("PAUSED"));
        Iterator<ReportedState> readings = List.of(first, second).iterator();

        ReportedState result = ReportedState.readSettled(readings::next, identity());

        assertThat(result).isEqualTo(again ? second : first);
        assertThat(first.mayHideStop()).isEqualTo(mayHideStop);
    }

    @Test
    void aFailedReadingIsNotRepeated() {
        AtomicInteger readings = new AtomicInteger();
        OperationException failure = new OperationException("no such connector");
        Supplier<ReportedState> reader = () -> {
            readings.incrementAndGet();
            throw failure;
        };

        assertThatThrownBy(() -> ReportedState.readSettled(reader, identity())).isSameAs(failure);
        assertThat(readings).hasValue(1);
    }
}
