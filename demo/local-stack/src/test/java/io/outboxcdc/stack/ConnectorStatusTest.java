package io.outboxcdc.stack;

import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConnectorStatusTest {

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
        ConnectorStatus status = new ConnectorStatus(
                "orders", "RUNNING", "w", "", List.of(new ConnectorStatus.Task(0, "FAILED", "w", TRACE)));

        assertThatThrownBy(status::throwIfFailed)
                .isInstanceOf(StackException.class)
                .hasMessageStartingWith(
                        "Task 0 of connector orders failed: Inner: the slot is in use" + System.lineSeparator())
                .hasMessageContaining("a.Outer")
                .hasMessageNotContaining("halfway");
    }

    @Test
    void aTraceWithoutCausesIsItsOwnRootCause() {
        assertThatThrownBy(
                        new ConnectorStatus("c", "FAILED", "w", "java.io.Only: password=hush", List.of())
                                ::throwIfFailed)
                .hasMessageStartingWith("Connector c failed: Only: password=***")
                .hasMessageNotContaining("hush");
        assertThatThrownBy(new ConnectorStatus("c", "FAILED", "w", "", List.of())::throwIfFailed)
                .hasMessageContaining("no stack trace was given");
    }

    @Test
    void runningComponentsAreNoFailure() {
        ConnectorStatus status = new ConnectorStatus(
                "orders", "RUNNING", "w", "", List.of(new ConnectorStatus.Task(0, "UNASSIGNED", "w", "")));

        assertThat(status.hasFailed()).isFalse();
        assertThat(status.isRunning()).isFalse();
        assertThat(status.states()).isEqualTo("connector RUNNING, task 0 UNASSIGNED");
        assertThatCode(status::throwIfFailed).doesNotThrowAnyException();
    }

    @Test
    void aConnectorWithoutATaskDoesNotRun() {
        ConnectorStatus status = new ConnectorStatus("orders", "RUNNING", "w", "", List.of());

        assertThat(status.isRunning()).isFalse();
        assertThat(status.states()).isEqualTo("connector RUNNING, no task");
    }
}
