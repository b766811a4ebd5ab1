package io.outboxcdc.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class ProblemTest {

    private final Problem problem = Problem.error("CODE", "slot a", "it is lost", "Wait.");

    @Test
    void itsJsonHasTheDocumentedFields() {
        assertThat(new ObjectMapper().valueToTree(problem).toString()).isEqualTo("""
                {"code":"CODE","severity":"ERROR","object":"slot a","problem":"it is lost","fix":"Wait."}""");
    }

    @Test
    void itsTextHasTheStepsInOrderWithQuotedValues() {
        List<Step> steps = List.of(
                new Step.Advice("Stop the writers."),
                new Step.Execute("CHECKPOINT;"),
                new Step.Run(ShellCommand.outboxctl("resume", "shop eu")));

        assertThat(problem.withSteps(steps))
                .hasToString(
                        "[CODE] it is lost. To do: Stop the writers. CHECKPOINT; Run outboxctl resume --connector 'shop eu'.");
    }

    @Test
    void withoutStepsItOffersNoRemedy() {
        assertThat(problem.withSteps(List.of())).hasToString("[CODE] it is lost.");
    }
}
