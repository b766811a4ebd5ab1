package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.io.IOException;

import static org.assertj.core.api.Assertions.assertThat;

class StackTracesTest {

    @Test
    void theSummaryNamesCausesAndFramesButNoMessage() {
        assertThat(StackTraces.summary(new IllegalStateException("secret", new IOException("secret"))))
                .containsSubsequence(
                        "IllegalStateException", "StackTracesTest.java", "IOException", "StackTracesTest.java")
                .doesNotContain("secret");
    }

    @Test
    void aHugeChainIsBoundedAndKeepsItsRootCause() {
        Exception failure = new IOException("root\0");
        for (int i = 0; i < 50; i++) {
            failure = new IllegalStateException("x".repeat(100_000), failure);
        }

        assertThat(StackTraces.full(failure))
                .hasSizeLessThan(30_000)
                .contains("Caused by: java.io.IOException: root")
                .doesNotContain("\0");
    }

    @Test
    void aCycleIsPrintedOnce() {
        Exception first = new IllegalStateException();
        first.initCause(new IOException("second", first));

        assertThat(StackTraces.full(first)).containsOnlyOnce("Caused by");
    }
}
