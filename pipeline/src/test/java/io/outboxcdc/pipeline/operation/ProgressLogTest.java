package io.outboxcdc.pipeline.operation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class ProgressLogTest {

    @Test
    void anUnchangedCountIsPrintedOnce() throws InterruptedException {
        StringWriter text = new StringWriter();
        ProgressLog log = new ProgressLog(new PrintWriter(text));

        for (int done : List.of(0, 0, 750)) {
            Thread.sleep(2100);
            log.count("events", done, 750);
        }

        assertThat(text.toString().lines().map(String::strip)).containsExactly("0 of 750 events", "750 of 750 events");
    }
}
