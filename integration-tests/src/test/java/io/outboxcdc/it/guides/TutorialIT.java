package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs every command of the tutorial, in order and as written. */
@Tag("full")
@RequiresProgram({"psql", "timeout"})
class TutorialIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @Test
    void eachStepGivesTheResultThatTheTutorialDescribes() throws Exception {
        String page = DocumentedBlocks.text("docs/tutorial/first-event.md");
        List<String> steps = DocumentedBlocks.in(page.substring(0, page.indexOf("## Run in containers")), "sh");
        assertThat(steps).hasSize(5).startsWith("./outboxctl up\n");

        Outboxctl up = Outboxctl.spawn(Map.of(), "up");
        try {
            up.awaitLine("MONITOR_URL=", TIMEOUT);
            String pasted = "set -a\n" + up.output() + "\n";

            assertThat(run(pasted + steps.get(1))).contains("COMMIT");
            assertThat(run(pasted + steps.get(2)))
                    .containsPattern("outbox.event.invoice .* 42 +InvoiceSent")
                    .contains("traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-", "payload: {\"total\": 12.30}")
                    .doesNotContain("Ctrl-C", "\\.");
            assertThat(run(pasted + steps.get(3))).contains("Clean");
            assertThat(run(pasted + steps.get(4)))
                    .contains("outbox_aggregate_type_legal", "outbox.dead-letter", "TOPIC_ILLEGAL")
                    .containsOnlyOnce("InvoicePaid");
        } finally {
            up.signal("TERM");
            up.awaitExit(TIMEOUT);
        }
        assertThat(up.stillRunning()).isEmpty();
    }

    /** Bounded, because {@code tail} waits indefinitely for an event that never arrives. */
    private static String run(String step) throws Exception {
        return Shell.run("timeout " + TIMEOUT.toSeconds() + " bash -euc \"$STEP\"", Map.of("STEP", step));
    }
}
