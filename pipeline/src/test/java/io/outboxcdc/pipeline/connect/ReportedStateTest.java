package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import static java.util.function.Function.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReportedStateTest {

    private static final Map<String, Predicate<ReportedState>> PREDICATES = Map.of(
            "running", ReportedState::isRunning,
            "taskRuns", ReportedState::taskRuns,
            "halted", ReportedState::isHalted,
            "failed", ReportedState::hasFailed,
            "paused", ReportedState::hasPaused,
            "awaitsWorker", ReportedState::awaitsWorker,
            "mayHideStop", ReportedState::mayHideStop,
            "readAgain", ReportedStateTest::isReadAgain);

    @ParameterizedTest
    @CsvSource(textBlock = """
            # connector, task,      what holds
            RUNNING,    ,           ''
            RUNNING,    RUNNING,    running taskRuns
            RUNNING,    PAUSED,     ''
            RUNNING,    FAILED,     failed
            RUNNING,    UNASSIGNED, awaitsWorker
            RUNNING,    RESTARTING, ''
            PAUSED,     ,           halted paused
            PAUSED,     RUNNING,    halted
            PAUSED,     PAUSED,     halted paused
            PAUSED,     FAILED,     halted failed paused
            PAUSED,     UNASSIGNED, halted awaitsWorker
            PAUSED,     RESTARTING, halted
            STOPPED,    ,           halted
            STOPPED,    RUNNING,    halted
            STOPPED,    PAUSED,     halted
            STOPPED,    FAILED,     halted failed
            STOPPED,    UNASSIGNED, halted awaitsWorker
            STOPPED,    RESTARTING, halted
            FAILED,     ,           failed paused
            FAILED,     RUNNING,    taskRuns failed
            FAILED,     PAUSED,     failed paused
            FAILED,     FAILED,     failed paused
            FAILED,     UNASSIGNED, failed awaitsWorker
            FAILED,     RESTARTING, failed
            UNASSIGNED, ,           awaitsWorker mayHideStop readAgain
            UNASSIGNED, RUNNING,    taskRuns awaitsWorker
            UNASSIGNED, PAUSED,     awaitsWorker mayHideStop readAgain
            UNASSIGNED, FAILED,     failed readAgain
            UNASSIGNED, UNASSIGNED, awaitsWorker readAgain
            UNASSIGNED, RESTARTING, awaitsWorker readAgain
            RESTARTING, ,           mayHideStop readAgain
            RESTARTING, RUNNING,    taskRuns
            RESTARTING, PAUSED,     mayHideStop readAgain
            RESTARTING, FAILED,     failed readAgain
            RESTARTING, UNASSIGNED, awaitsWorker readAgain
            RESTARTING, RESTARTING, readAgain
            """)
    void eachPairOfStatesHasOneMeaning(String connector, @Nullable String task, String expected) {
        ReportedState state = state(connector, task);

        assertThat(PREDICATES.keySet())
                .filteredOn(name -> PREDICATES.get(name).test(state))
                .containsExactlyInAnyOrder(expected.isEmpty() ? new String[0] : expected.split(" "));
    }

    @Test
    void aMissingOrUnknownStateProvesNothing() {
        assertThat(ReportedState.of(JsonNodeFactory.instance.missingNode())).isEqualTo(ReportedState.ABSENT);
        assertThat(PREDICATES.values()).noneMatch(holds -> holds.test(state("NEW", "NEW")));
    }

    @Test
    void aFailedReadingIsNotRepeated() {
        AtomicInteger readings = new AtomicInteger();
        IllegalStateException failure = new IllegalStateException("no such connector");
        Supplier<ReportedState> reader = () -> {
            readings.incrementAndGet();
            throw failure;
        };

        assertThatThrownBy(() -> ReportedState.readSettled(reader, identity())).isSameAs(failure);
        assertThat(readings).hasValue(1);
    }

    private static ReportedState state(String connector, @Nullable String task) {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        status.putObject("connector").put("state", connector);
        Stream.ofNullable(task)
                .forEach(state -> status.withArray("tasks").addObject().put("state", state));
        return ReportedState.of(status);
    }

    private static boolean isReadAgain(ReportedState first) {
        Iterator<ReportedState> readings = List.of(first, ReportedState.ABSENT).iterator();
        return ReportedState.readSettled(readings::next, identity()).equals(ReportedState.ABSENT);
    }
}
