package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.operation.OperationException;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FailureReportTest {

    private static final String TRACE = """
            a.Outer: it went wrong
            \tat a.Outer.run(Outer.java:1)
            Caused by: a.Middle: halfway
            \tat a.Middle.run(Middle.java:1)
            Caused by: java.io.Inner: the slot is in use
            \tat a.Inner.run(Inner.java:1)
            \t... 3 more
            """;

    @Test
    void theFirstLineIsTheInnermostCause() {
        ReportedState status = new ReportedState(
                "orders",
                RunState.RUNNING,
                "",
                List.of(new ReportedState.Task(0, RunState.FAILED, "w", TRACE, TaskFailure.of(TRACE))));

        assertThatThrownBy(status::throwIfFailed)
                .isInstanceOf(OperationException.class)
                .hasMessageStartingWith(
                        "Task 0 of connector orders failed: Inner: the slot is in use" + System.lineSeparator())
                .hasMessageContaining("a.Outer")
                .hasMessageNotContaining("halfway");
    }

    @Test
    void aTraceWithoutCausesIsItsOwnRootCause() {
        assertThatThrownBy(
                        new ReportedState("c", RunState.FAILED, "java.io.Only: password=hush", List.of())
                                ::throwIfFailed)
                .hasMessageStartingWith("Connector c failed: Only: password=***")
                .hasMessageNotContaining("hush");
        assertThatThrownBy(new ReportedState("c", RunState.FAILED, "", List.of())::throwIfFailed)
                .hasMessageContaining("no stack trace was given");
    }

    @Test
    void runningComponentsAreNoFailure() {
        ReportedState status = new ReportedState(
                "orders",
                RunState.RUNNING,
                "",
                List.of(new ReportedState.Task(0, RunState.UNASSIGNED, "w", "", TaskFailure.of(""))));

        assertThat(status.hasFailed()).isFalse();
        assertThat(status.isRunning()).isFalse();
        assertThat(status.states()).isEqualTo("connector RUNNING, task 0 UNASSIGNED");
        assertThatCode(status::throwIfFailed).doesNotThrowAnyException();
    }

    @Test
    void aConnectorWithoutATaskDoesNotRun() {
        ReportedState status = new ReportedState("orders", RunState.RUNNING, "", List.of());

        assertThat(status.isRunning()).isFalse();
        assertThat(status.states()).isEqualTo("connector RUNNING, no task");
    }
}
