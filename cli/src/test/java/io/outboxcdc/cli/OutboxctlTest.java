package io.outboxcdc.cli;

import org.junit.jupiter.api.Test;

import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class OutboxctlTest {
    @Test
    void completionCoversNestedCommandsAndTheirOptions() {
        StringWriter script = new StringWriter();
        PrintWriter out = new PrintWriter(new BufferedWriter(script));

        assertThat(Outboxctl.run(Map.of(), out, out, "completion")).isZero();

        assertThat(script.toString())
                .contains("_picocli_outboxctl_slot_drop", "--accept-loss", "complete -F _complete_outboxctl");
    }
}
